using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import.Json;

/// <summary>Reads documents from a file with one JSON object per line (NDJSON, JSON Lines).</summary>
internal sealed class LineSource : IRecordSource
{
    private const int BufferBytes = 256 * 1024;

    private readonly InputFile _file;
    private readonly JsonRecord _record;

    public LineSource(InputFile file, InputOptions options)
    {
        RecordsAdvice.RefuseOption(options);
        _file = file;
        var envelope = Envelope.Recognise(Lines().FirstOrDefault().Bytes);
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

    public IEnumerable<InputEntry> Read() => Lines().Select(line => _record.Read(line.Number, line.Bytes));

    public bool MayHaveHadOtherId(InputEntry.Document document) => _record.MayHaveHadOtherId(document);

    private IEnumerable<(long Number, ReadOnlyMemory<byte> Bytes)> Lines()
    {
        using var text = new StreamReader(_file.Open(), Encoding.UTF8, detectEncodingFromByteOrderMarks: false, BufferBytes);
        for (var number = 1L; text.ReadLine() is { } line; number++)
        {
            var bytes = Encoding.UTF8.GetBytes(line).AsMemory();
            if (bytes.Span.ContainsAnyExcept((byte)' ', (byte)'\t'))
            {
                // Joined files have byte-order marks in the middle.
                yield return (number, bytes.Span.StartsWith(Encoding.UTF8.Preamble) ? bytes[3..] : bytes);
            }
        }
    }
}
