using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Api.Cluster;

/// <summary>
/// Handles GET <c>/cluster/rolled-back</c>: the writes that were in this node's log but not in a later leader's, the latest first. They are
/// read from the files that were written when the entries were removed, with one line per write.
/// </summary>
public static class RolledBackHandler
{
    public static IResult Get(HttpContext context, DataDirectory directory, DocumentOptions limits)
    {
        var query = new QueryStringReader(context.Request);
        var limit = (int?)query.Number("limit", 1, limits.MaxPageSize, "writes") ?? limits.PageSize;
        context.Response.Headers.CacheControl = "no-store";
        return query.Finish() is { } fault
            ? fault
            : TypedResults.Json(Read(directory.RolledBack, limit));
    }

    /// <summary>Returns the body of the response. The files are read while it is sent.</summary>
    internal static object Read(string directory, int limit)
    {
        var files = new DirectoryInfo(directory) is { Exists: true } found ? found.EnumerateFiles("*.jsonl") : [];
        var lines = files.OrderByDescending(First).SelectMany(file => File.ReadLines(file.FullName).TakeLast(limit + 1).Reverse());
        return new { Items = lines.Take(limit).Select(line => new RawJson(Encoding.UTF8.GetBytes(line))), More = lines.Skip(limit).Any() };
    }

    /// <summary>Returns the position of the file's first write, which is the name of the file.</summary>
    private static Position First(FileInfo file) =>
        Position.TryParse(Path.GetFileNameWithoutExtension(file.Name), out var position) ? position : Position.Zero;
}

/// <summary>The writes that were rolled back on a node.</summary>
/// <param name="Items">The writes, the newest first.</param>
/// <param name="More">Whether there are older writes.</param>
public sealed record RolledBackBody(IReadOnlyList<RolledBackItem> Items, bool More);

/// <param name="Position">The position that the write had in the log.</param>
/// <param name="Timestamp">When the write's leader accepted it, by the cluster's clock.</param>
/// <param name="Changes">The changes of the write, with the documents' bodies as strings.</param>
public sealed record RolledBackItem(string Position, DateTimeOffset Timestamp, IReadOnlyList<object> Changes);
