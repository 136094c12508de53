using Xunit.v3;

namespace RestReplicas.Tests.Common;

/// <summary>Says when a test runs. A script in tests/e2e names its tier in the line "# TIER".</summary>
internal enum Tier
{
    /// <summary>
    /// <c>dotnet test</c> and <c>tests/run</c>. The test needs only the SDK, and cannot fail because the machine is slow.
    /// </summary>
    Quick,

    /// <summary><c>tests/run</c>. The test needs another program, takes seconds, or depends on time.</summary>
    Full,

    /// <summary>
    /// <c>tests/release</c>, which CI runs. The test takes about 20 seconds or more, and guards what the README promises.
    /// </summary>
    Release,

    /// <summary><c>tests/release --all</c>, before a release. The test takes too long for CI.</summary>
    Extended,
}

/// <summary>Takes a test, or all tests of a class, out of the quick run. If both have a tier, the later tier counts.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class TierAttribute(Tier tier) : Attribute, ITraitAttribute
{
    public const string Trait = nameof(Tier);

    public Tier Tier => tier;

    public static Tier Of(IReadOnlyDictionary<string, IReadOnlyCollection<string>> traits) =>
        traits.GetValueOrDefault(Trait, []).Select(Enum.Parse<Tier>).Append(Tier.Quick).Max();

    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new(Trait, $"{tier}")];
}
