using FsCheck;
using FsCheck.Fluent;

namespace RestReplicas.Tests.Harness;

/// <summary>FsCheck with the same values in each run. <c>SEED=7</c> tries others.</summary>
internal static class Seeded
{
    private static readonly ulong Seed = ulong.TryParse(Environment.GetEnvironmentVariable("SEED"), CultureInfo.InvariantCulture, out var seed) ? seed : 1;

    public static void CheckWithSeed(this Property property, int times) =>
        property.Check(Config.QuickThrowOnFailure.WithMaxTest(times).WithReplay(Seed, new Rnd(Seed).Gamma));

    public static T[] Draw<T>(this Gen<T> values, int count) => values.Sample(count, new Rnd((Seed << 16) + (ulong)count), size: 50);
}
