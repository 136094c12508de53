using RestReplicas.Operations.Import.Json;

namespace RestReplicas.CommandLine.Tests.Import;

public sealed class LineReaderTests
{
    [Theory]
    [InlineData("")]
    [InlineData("a")]
    [InlineData("a\n\nbc\n")]
    [InlineData("a\r\nbc\r\n\r\nd\r")]
    [InlineData("\r\r\n\n\ra line that is longer than the buffer\r\n\u00e4")]
    public void Lines_are_those_of_a_text_reader_wherever_the_buffer_ends(string text)
    {
        using var reader = new StringReader(text);
        var expected = new List<string>();
        while (reader.ReadLine() is { } line)
        {
            expected.Add(line);
        }

        for (var bufferBytes = 1; bufferBytes < 12; bufferBytes++)
        {
            using var lines = new LineReader(new MemoryStream(Encoding.UTF8.GetBytes(text)), bufferBytes);
            var read = new List<string>();
            while (lines.Read() is { } line)
            {
                read.Add(Encoding.UTF8.GetString(line.Span));
            }

            Assert.Equal(expected, read);
        }
    }
}
