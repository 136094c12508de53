namespace RestReplicas.Harness;

/// <summary>Valid ids, many of which some conversion would change, or merge with another one.</summary>
internal static class GeneratedIds
{
    private const string Characters = "@:|+='@:|+='-._~aA014";

    private static readonly string[] Chosen =
    [
        "ann@example.org", "Ann@example.org", "ann~40example.org", "auth0|123", "=1+1", "'=1+1", "+49", "49", "'49", "a|=b", "_k7Rw2Zp",
        "2027-01-01T12:00:00+01:00", "2027-01-01T11:00:00Z", "1:30", "'", "''", "|", "http:", new string('|', 128),
    ];

    public static int Seed => int.TryParse(Environment.GetEnvironmentVariable("SEED"), out var seed) ? seed : 1;

    /// <summary>Returns the chosen ids, and up to so many random ones, in the order of a list.</summary>
    public static List<string> Create(int count)
    {
        TestContext.Current.TestOutputHelper?.WriteLine($"SEED={Seed}");
        var random = new Random(Seed);
        var generated = Enumerable.Range(0, count).Select(_ => random.GetString(Characters, random.Next(1, 7)));
        var valid = generated.Where(id => id is not ("." or "..") && id.TrimEnd('a') != "_");
        return [.. Chosen.Union(valid).Order(StringComparer.Ordinal)];
    }
}
