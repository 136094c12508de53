namespace RestReplicas.Tests.Model.Schemas;

/// <summary>The same choices in each run. <c>SEED=7</c> makes others.</summary>
internal sealed class RandomText
{
    public static readonly int Seed = int.TryParse(Environment.GetEnvironmentVariable("SEED"), out var seed) ? seed : 1;

    private readonly Random _random = new(Seed);

    public int Below(int limit) => _random.Next(limit);

    public string Pick(params string[] choices) => choices[Below(choices.Length)];

    public IEnumerable<string> Many(int min, int max, Func<string> part) =>
        Enumerable.Range(0, _random.Next(min, max + 1)).Select(_ => part());
}
