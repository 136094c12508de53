using Xunit.v3;

// Two, because the tests of the command line run beside these.
[assembly: Parallelization(MaxThreads = 2)]
[assembly: AssemblyFixture(typeof(Browser.Closing))]
[assembly: TestCollectionOrderer(typeof(SharedFixturesFirst))]

namespace RestReplicas.Clients.Tests;

/// <summary>The tests that share one cluster.</summary>
[CollectionDefinition(Name)]
public sealed class OutsideClients : ICollectionFixture<ServedCluster>
{
    public const string Name = "Outside clients";
}

/// <summary>Tests that watch time limits: one at a time, with nothing beside them.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class TimeLimits
{
    public const string Name = "Time limits";
}
