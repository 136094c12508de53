using RestReplicas.Storage.Disk;

namespace RestReplicas.Local.Import.Sending;

/// <summary>Counts the results of an import, reports faults to the user, and writes rejected lines to files.</summary>
internal sealed class ImportReport : IDisposable
{
    private const int MaxShown = 20;

    private readonly Dictionary<string, FileStream> _kept = [];
    private readonly Lock _lock = new();
    private long _stored;
    private long _unchanged;
    private long _replaced;
    private long _different;
    private long _rejected;

    public long Done => Interlocked.Read(ref _stored) + Interlocked.Read(ref _unchanged) + Interlocked.Read(ref _replaced) + Faults;

    /// <summary>The number of records that are not stored as they are in the input.</summary>
    public long Faults => Interlocked.Read(ref _different) + Interlocked.Read(ref _rejected);

    public bool HasStored => Interlocked.Read(ref _stored) > 0;

    public string Summary => $"{_stored:N0} documents stored, {_unchanged:N0} were there already"
        + (_replaced > 0 ? $", {_replaced:N0} replaced" : "")
        + (_different > 0 ? $", {_different:N0} exist with other content (--replace replaces them)" : "")
        + (_rejected > 0 ? $", {_rejected:N0} lines put aside into {string.Join(" and ", _kept.Keys)}" : "") + ".";

    public void AddWritten(int stored, int replaced)
    {
        Interlocked.Add(ref _stored, stored);
        Interlocked.Add(ref _replaced, replaced);
    }

    public void AddUnchanged(int count) => Interlocked.Add(ref _unchanged, count);

    public void AddDifferent(Outgoing document)
    {
        var number = Interlocked.Increment(ref _different);
        Show(number, $"{document.File}: line {document.Line}: {document.Collection}/{document.Id} exists with other content");
    }

    /// <param name="keptIn">The file for the rejected line.</param>
    /// <param name="heading">The first line of that file.</param>
    public void PutAside(string source, long line, string reason, string keptIn, ReadOnlyMemory<byte> heading, ReadOnlyMemory<byte> raw)
    {
        lock (_lock)
        {
            if (!_kept.TryGetValue(keptIn, out var file))
            {
                using (File.Exists(keptIn) ? File.OpenHandle(keptIn, share: FileShare.None) : null)
                {
                    // Fails if another import is writing to the file.
                }

                file = PrivateFile.Create(keptIn, bufferSize: 0); // no buffer, so that every counted line is in the file
                _kept[keptIn] = file;
                file.Write(heading.Span);
            }

            file.Write([.. raw.Span, (byte)'\n']);
        }

        Show(Interlocked.Increment(ref _rejected), $"{source}: line {line}: {reason}");
    }

    public void Dispose() => _kept.Values.ToList().ForEach(file => file.Dispose());

    /// <summary>Reports a fault to the user, unless too many were reported already.</summary>
    public static void Show(long number, string line)
    {
        if (number <= MaxShown + 1)
        {
            ProgressBar.Say(number <= MaxShown ? line : "and more.");
        }
    }
}
