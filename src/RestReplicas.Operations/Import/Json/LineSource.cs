using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import.Json;

/// <summary>Reads documents from a file with one JSON object per line (NDJSON, JSON Lines).</summary>
internal sealed class LineSource : IRecordSource
{
    private readonly InputFile _file;
    private readonly JsonRecord _record;

    public LineSource(InputFile file, InputOptions options)
    {
        RecordsAdvice.RefuseOption(options);
        _file = file;
        var envelope = Lines().Select(line => Envelope.Recognise(line.Bytes)).FirstOrDefault();
        foreach (var (_, line) in Lines())
        {
            Count++;
            envelope = envelope?.Fits(line) == true ? envelope : null;
        }

        _record = new(options, envelope);
        Description = $"JSON, one object a line{(envelope == Envelope.Export ? ", written by 'export'" : "")}, {Count} records";
    }

    public string Description { get; }

    public long Count { get; }

    public IEnumerable<InputEntry> Read() => Lines().Select(line => _record.Read(line.Number, line.Bytes.ToArray()));

    public bool MayHaveHadOtherId(InputEntry.Document document) => _record.MayHaveHadOtherId(document);

    /// <summary>Returns the lines that are not blank. Each is valid only until the next one is read.</summary>
    private IEnumerable<(long Number, ReadOnlyMemory<byte> Bytes)> Lines()
    {
        using var lines = new LineReader(_file.Open());
        for (var number = 1L; lines.Read() is { } bytes; number++)
        {
            if (bytes.Span.ContainsAnyExcept((byte)' ', (byte)'\t'))
            {
                // Joined files have byte-order marks in the middle.
                yield return (number, bytes.Span.StartsWith(Encoding.UTF8.Preamble) ? bytes[3..] : bytes);
            }
        }
    }
}
