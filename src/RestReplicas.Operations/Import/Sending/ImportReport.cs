using RestReplicas.Model.Values;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Import.Sending;

/// <summary>Counts the results of an import, reports faults to the user, and writes rejected lines to files.</summary>
internal sealed class ImportReport : IDisposable
{
    private const int MaxShown = 20;

    private readonly Dictionary<string, FileStream> _kept = [];
    private readonly Dictionary<string, FileStream> _reasons = [];
    private readonly HashSet<string> _refusedBySchema = [];
    private readonly Lock _lock = new();
    private long _stored;
    private long _unchanged;
    private long _replaced;
    private long _different;
    private long _repeated;
    private long _rejected;
    private long _undefined;

    public long Done => Interlocked.Read(ref _stored) + Interlocked.Read(ref _unchanged) + Interlocked.Read(ref _replaced) + Faults;

    /// <summary>The number of records that are not stored as they are in the input.</summary>
    public long Faults => Interlocked.Read(ref _different) + Interlocked.Read(ref _repeated) + Interlocked.Read(ref _rejected);

    /// <summary>Whether all records, indexes and schemas so far are stored as they are in the input.</summary>
    public bool IsComplete => Faults == 0 && Interlocked.Read(ref _undefined) == 0;

    /// <summary>The collections whose schema has refused a document. To be read when nothing is sent any more.</summary>
    public IReadOnlySet<string> RefusedBySchema => _refusedBySchema;

    public bool HasStored => Interlocked.Read(ref _stored) > 0;

    public string Summary => $"{_stored:N0} documents stored, {_unchanged:N0} were there already"
        + (_replaced > 0 ? $", {_replaced:N0} replaced" : "")
        + (_different > 0 ? $", {_different:N0} exist with other content (--replace replaces them)" : "")
        + (_repeated > 0 ? $", {_repeated:N0} left out for a repeated id" : "")
        + (_rejected > 0 ? $", {_rejected:N0} lines put aside into {string.Join(" and ", _kept.Keys)}" : "") + "."
        + (_reasons.Count > 0 ? $" The cluster's reasons are in {string.Join(" and ", _reasons.Keys)}." : "")
        + (_undefined > 0 ? $" {_undefined:N0} of the indexes and schemas are not as in the input: see above." : "");

    public void AddWritten(int stored, int replaced)
    {
        Interlocked.Add(ref _stored, stored);
        Interlocked.Add(ref _replaced, replaced);
    }

    public void AddUnchanged(int count) => Interlocked.Add(ref _unchanged, count);

    public void AddDifferent(Outgoing document)
    {
        if (document.RepeatsId)
        {
            Interlocked.Increment(ref _repeated);
            return;
        }

        var number = Interlocked.Increment(ref _different);
        Show(number, $"{document.File}: line {document.Line}: {document.Collection}/{document.Id} exists with other content");
    }

    /// <summary>Reports an index or a schema that the cluster does not have as the input says.</summary>
    public void AddUndefined(string message)
    {
        Interlocked.Increment(ref _undefined);
        ProgressBar.Say(message);
    }

    /// <param name="keptIn">The file for the rejected line.</param>
    /// <param name="heading">The first line of that file.</param>
    public void PutAside(string source, long line, string reason, string keptIn, ReadOnlyMemory<byte> heading, ReadOnlyMemory<byte> raw)
    {
        lock (_lock)
        {
            Append(_kept, keptIn, heading.Span, raw.Span);
        }

        Show(Interlocked.Increment(ref _rejected), $"{source}: line {line}: {reason}");
    }

    /// <summary>Writes the document as an export has it, and the reason into the same line of a second file.</summary>
    public void PutAside(Refusal refusal)
    {
        var document = refusal.Document;
        var start = Encoding.ASCII.GetBytes($$"""{"collection":"{{document.Collection}}","id":"{{document.Id}}","document":""");
        var expiry = document.ExpiresAt is { } time ? $",\"expiresAt\":\"{Rfc3339.Of(time.ToUnixTimeMilliseconds())}\"" : "";
        byte[] raw = [.. start, .. document.Body.Span, .. Encoding.ASCII.GetBytes(expiry + "}")];
        var name = Path.GetFileNameWithoutExtension(document.File);
        var reason = Printable.Of($"line {document.Line}: {document.Collection}/{document.Id}: {refusal.Reason}");
        lock (_lock)
        {
            PutAside(document.File, document.Line, refusal.Reason, $"{name}.refused.ndjson", heading: default, raw);
            Append(_reasons, $"{name}.refused.txt", heading: default, Encoding.UTF8.GetBytes(reason));
            if (refusal.IsBySchema)
            {
                _refusedBySchema.Add(document.Collection);
            }
        }
    }

    public void Dispose() => _kept.Values.Concat(_reasons.Values).ToList().ForEach(file => file.Dispose());

    /// <summary>Reports a fault to the user, unless too many were reported already.</summary>
    public static void Show(long number, string line)
    {
        if (number <= MaxShown + 1)
        {
            ProgressBar.Say(number <= MaxShown ? line : "and more.");
        }
    }

    /// <summary>Adds a line to a file. The first line of an import replaces the file of an earlier import.</summary>
    private static void Append(Dictionary<string, FileStream> files, string name, ReadOnlySpan<byte> heading, ReadOnlySpan<byte> line)
    {
        if (!files.TryGetValue(name, out var file))
        {
            using (File.Exists(name) ? File.OpenHandle(name, share: FileShare.None) : null)
            {
                // Fails if another import is writing to the file.
            }

            file = PrivateFile.Create(name, bufferSize: 0); // no buffer, so that every counted line is in the file
            files[name] = file;
            file.Write(heading);
        }

        file.Write([.. line, (byte)'\n']);
    }
}
