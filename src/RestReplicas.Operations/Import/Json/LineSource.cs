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
        _file = file;
        var envelope = Envelope.Recognise(Lines().FirstOrDefault().Bytes);
        foreach (var (_, line) in Lines())
        {
            Count++;
            envelope = envelope?.Fits(line) == true ? envelope : null;
        }

        _record = new(options, envelope);
        Warnings = RecordsAdvice.OfOtherForm(options);
        Description = $"JSON, one object a line{(envelope == Envelope.Export ? ", written by 'export'" : "")}, {Count} records";
    }

    public string Description { get; }

    public IReadOnlyList<string> Warnings { get; }

    public long Count { get; }

    public IEnumerable<InputEntry> Read() => Lines().Select(line => _record.Read(line.Number, line.Bytes));

    private IEnumerable<(long Number, ReadOnlyMemory<byte> Bytes)> Lines()
    {
        // Latin-1 has a character for each byte, so that lines keep bytes that are not valid UTF-8.
        using var text = new StreamReader(_file.Open(), Encoding.Latin1, detectEncodingFromByteOrderMarks: false, BufferBytes);
        for (var number = 1L; text.ReadLine() is { } line; number++)
        {
            var bytes = Encoding.Latin1.GetBytes(line).AsMemory();
            if (bytes.Span.ContainsAnyExcept((byte)' ', (byte)'\t'))
            {
                // Joined files have byte-order marks in the middle.
                yield return (number, bytes.Span.StartsWith(Encoding.UTF8.Preamble) ? bytes[3..] : bytes);
            }
        }
    }
}
