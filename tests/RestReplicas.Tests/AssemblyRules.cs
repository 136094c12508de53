using RestReplicas.Tests;
using RestReplicas.Tests.Backups.Locations;
using RestReplicas.Tests.Storage.History;
using Xunit.Sdk;
using Xunit.v3;

// Most tests wait for half of the time or more. With more beside each other, machines with two cores are late for their time limits.
[assembly: Parallelization(MaxThreads = 8)]
[assembly: TestCollectionOrderer(typeof(LongestFirst))]

namespace RestReplicas.Tests;

/// <summary>Tests that measure what the whole process holds: after all others, one at a time.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class Alone
{
    public const string Name = "Alone";
}

/// <summary>The tests that take turns take the longest time together, so they begin at once, and so does the longest class.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    public IReadOnlyCollection<T> OrderTestCollections<T>(IReadOnlyCollection<T> testCollections)
        where T : ITestCollection =>
        [.. testCollections.OrderBy(collection => !IsLong(collection.TestCollectionDisplayName))];

    private static bool IsLong(string name) => name is WebClusters.Name or SharedCeph.Name || name.Contains(nameof(HistoryProperties), StringComparison.Ordinal);
}
