using Microsoft.AspNetCore.Http.HttpResults;
using RestReplicas.Api.Access;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Limits;
using RestReplicas.Backups.Files;
using RestReplicas.Replication;

namespace RestReplicas.Api.Cluster;

/// <summary>
/// Handles GET <c>/cluster/backup</c>. Several backups may be sent at the same time, so that a slow client does not block the others. Each
/// needs disk space for its file until it is sent.
/// </summary>
public sealed partial class BackupHandler(
    INodeView node, BackupCreator creator, Admission admission, ReadOptions options, ILogger<BackupHandler> log)
{
    public const string OwnState = "ownState";
    public const string MediaType = "application/vnd.sqlite3";

    internal static readonly Problem Unconfirmed = Problems.NoQuorum(
        "This node could not confirm in time that it has all acknowledged writes. Retry, or ask another node. To save a cluster "
        + "without a majority, ask for this node's own state with ownState=true, or with 'backup --own-state'.");

    private const int PieceBytes = 30 * 16 * 1024;

    /// <summary>The time limit for each piece (16 KiB/s). A slower client is disconnected, because the copy takes disk space.</summary>
    internal TimeSpan PieceLimit { get; set; } = TimeSpan.FromSeconds(30);

    public async Task<IResult> Answer(HttpContext context)
    {
        var answer = await MakeBackup(context);
        if (answer is Problem refusal)
        {
            LogRefused(log, refusal.Detail); // the client may be a nightly script that reports no errors
        }

        return answer;
    }

    private async Task<IResult> MakeBackup(HttpContext context)
    {
        var query = new QueryStringReader(context.Request);
        var takesOwnState = query.OneOf(OwnState, "true", "false") == "true";
        if (query.Finish() is { } fault)
        {
            return fault;
        }

        if (node.AwaitsData)
        {
            return Problems.NoData();
        }

        if (admission.Hold(context, Resource.Backups) is { } full)
        {
            return full;
        }

        if (!takesOwnState && node.Status.Damage is null && await node.ConfirmRead(options.TimeLimit, context.RequestAborted) is null)
        {
            return Unconfirmed;
        }

        return await creator.Create(files: 1, context.RequestAborted) switch
        {
            BackupCopy.Made copy => Answer(copy, context),
            BackupCopy.Damaged => Problems.DamagedState(),
            BackupCopy.NotWritten(var why) =>
                Problems.StorageFull() with { Detail = $"This node cannot write a copy: {why}. Ask another node." },
            _ => Problems.StorageFull() with { Detail = "This node's disk has no space for a copy. Ask another node." },
        };
    }

    private PushStreamHttpResult Answer(BackupCopy.Made copy, HttpContext context)
    {
        // DeleteOnClose deletes the file when the response ends, even if it fails.
        var stream = new FileStream(
            copy.File, FileMode.Open, FileAccess.Read, FileShare.Read, 1 << 16, FileOptions.DeleteOnClose | FileOptions.Asynchronous);
        context.Response.RegisterForDispose(stream);
        ApiKey.ThrowIfRevoked(context);
        context.Response.Headers.CacheControl = "no-store";
        context.Response.Headers[BackupDigest.Header] = BackupDigest.Format(copy.Checksum!);
        context.Response.ContentLength = stream.Length;
        return TypedResults.Stream(response => Send(stream, response, context), MediaType, $"{node.Status.Name}-{copy.At}.db");
    }

    /// <summary>
    /// Sends the file with a time limit for each piece, because over HTTP/2 Kestrel's limits apply to the whole connection.
    /// </summary>
    private async Task Send(FileStream backup, Stream response, HttpContext context)
    {
        var piece = new byte[PieceBytes];
        int read;
        while ((read = await backup.ReadAsync(piece, context.RequestAborted)) > 0)
        {
            try
            {
                await ResponsePieces.Write(context, response, piece.AsMemory(0, read), context.RequestAborted).WaitAsync(PieceLimit);
            }
            catch (TimeoutException)
            {
                SlowReader.Disconnect(context, log, "16 KiB/s");
                return;
            }
        }
    }

    [LoggerMessage(LogLevel.Warning, "A backup was refused: {Why}")]
    private static partial void LogRefused(ILogger log, string why);
}
