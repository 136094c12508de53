using RestReplicas.Cluster.Tests;
using RestReplicas.Cluster.Tests.Balancing;
using Xunit.Sdk;
using Xunit.v3;

[assembly: Parallelization(MaxThreads = 4)]
[assembly: AssemblyFixture(typeof(Browser.Closing))]
[assembly: TestCollectionOrderer(typeof(LongestFirst))]

namespace RestReplicas.Cluster.Tests;

/// <summary>Tests that watch time limits: one at a time, with nothing beside them, on machines with as little as two cores.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class TimeLimits
{
    public const string Name = "Time limits";
}

/// <summary>A class of tests that wait for half of their time or more, for a fault to be noticed, say.</summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class MostlyWaitingAttribute : Attribute;

/// <summary>
/// The longest class starts first. Tests that wait run beside others that wait, too: tests that keep both cores busy would delay them.
/// (xUnit starts the first ones first, and the rest in this order or in its reverse.)
/// </summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    private static readonly List<string> Waiting =
        [.. typeof(LongestFirst).Assembly.GetTypes().Where(t => t.IsDefined(typeof(MostlyWaitingAttribute), false)).Select(t => $" {t.FullName} ")];

    public IReadOnlyCollection<T> OrderTestCollections<T>(IReadOnlyCollection<T> testCollections)
        where T : ITestCollection =>
        [.. testCollections.OrderBy(collection => Rank(collection))];

    private static int Rank(ITestCollection collection)
    {
        var name = collection.TestCollectionDisplayName;
        return name.Contains(nameof(BalancerTests), StringComparison.Ordinal) ? 0 : Waiting.Any(w => name.Contains(w, StringComparison.Ordinal)) ? 2 : 1;
    }
}
