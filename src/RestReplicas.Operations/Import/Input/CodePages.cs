using RestReplicas.Operations.Common;
using UtfUnknown;

namespace RestReplicas.Operations.Import.Input;

/// <summary>
/// Detects the old code page of a text by decoding it with each candidate. If several results make sense, the user has to choose.
/// </summary>
internal static partial class CodePages
{
    private const int DetectorBytes = 1024 * 1024;
    private const int Around = 40;
    private const int MaxShown = 4;

    /// <summary>The number of faults counted for a character that never occurs in real text.</summary>
    private const int Impossible = 1000;

    private static readonly string[] Common =
        ["windows-1252", "windows-1250", "windows-1251", "ibm850", "macintosh", "shift_jis", "gb18030", "euc-kr", "big5"];

    /// <exception cref="UserErrorException">Several code pages are likely, and give different texts.</exception>
    public static Encoding Recognise(InputFile file)
    {
        var samples = Samples(file);
        var readings = Candidates(file)
            .Select(encoding => (Encoding: encoding, Texts: samples.ConvertAll(encoding.GetString)))
            .Select(r => (r.Encoding, r.Texts, Faults: r.Texts.Sum(CountFaults)))
            .OrderBy(r => r.Faults)
            .ToList();
        var maxFaults = readings[0].Faults + (samples.Count / 2);
        var likely = readings.Where(r => r.Faults <= maxFaults).DistinctBy(r => string.Concat(r.Texts)).Take(MaxShown).ToList();
        if (likely.Count == 1)
        {
            return likely[0].Encoding;
        }

        // Show only as many samples as are needed to tell the code pages apart.
        var shown = new List<int>();
        for (var i = 0; i < samples.Count; i++)
        {
            if (CountDifferent([.. shown, i]) > CountDifferent(shown))
            {
                shown.Add(i);
            }
        }

        throw new UserErrorException("it is in an old code page that cannot be detected with certainty. Which of these is right?\n"
            + string.Concat(likely.Select(r => $"  --encoding {r.Encoding.WebName,-14} {Show(r.Texts, shown)}\n"))
            + "  --encoding NAME           another, such as windows-1254 or iso-8859-2");

        int CountDifferent(List<int> indexes) => likely.Select(r => Show(r.Texts, indexes)).Distinct().Count();
    }

    private static string Show(List<string> texts, IEnumerable<int> shown) =>
        string.Join(" | ", shown.Select(i => Printable.Of(texts[i].Replace('\t', ' ').Trim())));

    /// <summary>Returns the code pages to try, the likelier ones first.</summary>
    private static IEnumerable<Encoding> Candidates(InputFile file)
    {
        using var stream = file.Open();
        var detected = CharsetDetector.DetectFromStream(stream, DetectorBytes);
        var guessed = detected.Details.Where(d => d.Encoding is not null).Select(d => d.Encoding.WebName);
        foreach (var name in Common.Take(2).Concat(guessed).Concat(Common).Distinct())
        {
            yield return Encoding.GetEncoding(name, EncoderFallback.ReplacementFallback, new DecoderReplacementFallback("\ufffd"));
        }
    }

    /// <summary>Returns short pieces of the text that together contain each of its non-ASCII bytes.</summary>
    private static List<byte[]> Samples(InputFile file)
    {
        var samples = new List<byte[]>();
        var isKnown = new bool[256];
        var buffer = new byte[64 * 1024];
        using var stream = file.Open();
        while (stream.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false) is > 0 and var length)
        {
            var block = buffer.AsSpan(0, length);
            for (var at = 0; at < length; at++)
            {
                if (block[at] < 0x80 || isKnown[block[at]])
                {
                    continue;
                }

                var start = Math.Max(block[..at].LastIndexOfAny((byte)'\n', (byte)'\r') + 1, at - Around);
                var rest = block[at..Math.Min(length, at + Around)];
                var end = rest.IndexOfAny((byte)'\n', (byte)'\r');
                samples.Add(block[start..(at + (end < 0 ? rest.Length : end))].ToArray());
                Array.ForEach(samples[^1], b => isKnown[b] = true);
            }
        }

        return samples;
    }

    private static int CountFaults(string text) => Unlikely().Count(text) + (Impossible * Never().Count(text));

    /// <summary>Matches a symbol or letters of two scripts within a word, a capital after a small letter, or nothing but accents.</summary>
    [GeneratedRegex(
        @"[\p{S}\p{No}\u0192-[\u0000-\u007f]]\p{Ll}"
        + @"|\p{L}[\p{P}-[\u0000-\u007f\u00b7\u2010-\u2014\u2019\u3000-\uffff]]\p{L}"
        + @"|[A-Za-z][\p{L}-[\u0000-\u024f]]|[\p{L}-[\u0000-\u024f]][A-Za-z]"
        + @"|\p{Ll}[\p{Lu}-[A-Z]]|\p{Lu}[\p{Lu}-[A-Z]]\p{Ll}"
        + @"|[\u00c0-\u024f]{4}")]
    private static partial Regex Unlikely();

    [GeneratedRegex(@"[\ufffd\ue000-\uf8ff\p{Cc}-[\t\r\n]]")]
    private static partial Regex Never();
}
