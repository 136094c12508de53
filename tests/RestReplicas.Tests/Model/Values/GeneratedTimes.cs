namespace RestReplicas.Tests.Model.Values;

/// <summary>Times in many dialects, and strings that differ from them in a character or two.</summary>
internal static class GeneratedTimes
{
    private const string Noise = "0123456789-+:.,TtZz []/=!m";

    private static readonly string[][] Parts =
    [
        ["2026", "2024", "0001", "0000", "9999"],
        ["-01-01", "-12-31", "-02-29", "-06-15", "-13-01", "-04-31"],
        ["T", "T", "t", " "],
        ["00:00", "23:59", "10:30", "24:00", "10:60"],
        ["", ":00", ":60", ":61", ":07.500", ":07.000", ":07.", ":07,25", ":07.123456789", ":07." + new string('1', 42)],
        ["", "Z", "z", "+01:00", "-03:30", "-00:00", "+23:59", "+24:00", "+01", "-0330", "+1:00", " 01:00", " UTC", " +0100 CET"],
        ["", "", "", "", "[Asia/Tokyo]", "[!Europe/Paris][u-ca=hebrew]", "[+01:00]", "[1]", "[]", " m=+0.5", " +0545"],
    ];

    public static IEnumerable<string> Draw(int count, int seed)
    {
        var random = new Random(seed);
        return Enumerable.Range(0, count).Select(_ => Change(string.Concat(Parts.Select(part => part[random.Next(part.Length)])), random));
    }

    private static string Change(string text, Random random)
    {
        var at = random.Next(text.Length);
        var character = Noise[random.Next(Noise.Length)].ToString();
        return random.Next(8) switch
        {
            0 => text[..at],
            1 => text.Remove(at, 1),
            2 => text.Insert(at, character),
            3 => text.Remove(at, 1).Insert(at, character),
            _ => text,
        };
    }
}
