using Xunit.v3;

// Two, because the tests of the clients run beside these.
[assembly: Parallelization(MaxThreads = 2)]
[assembly: TestCollectionOrderer(typeof(SharedFixturesFirst))]

namespace RestReplicas.CommandLine.Tests;

/// <summary>The tests that share one cluster.</summary>
[CollectionDefinition(Name)]
public sealed class ToolCommands : ICollectionFixture<ServedCluster>
{
    public const string Name = "Tool commands";
}
