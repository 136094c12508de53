using Xunit.Sdk;
using Xunit.v3;

namespace RestReplicas.Harness;

/// <summary>Starts named collections first: their classes share a fixture and take turns, so they take the longest time.</summary>
public sealed class SharedFixturesFirst : ITestCollectionOrderer
{
    public IReadOnlyCollection<T> OrderTestCollections<T>(IReadOnlyCollection<T> testCollections)
        where T : ITestCollection =>
        [.. testCollections.OrderBy(collection => collection.TestCollectionClassName is null)];
}
