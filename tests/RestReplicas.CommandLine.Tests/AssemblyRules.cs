// Two, because the tests of the clients run beside these.
[assembly: CollectionBehavior(MaxParallelThreads = 2)]
[assembly: TestCollectionOrderer(typeof(SharedFixturesFirst))]

namespace RestReplicas.CommandLine.Tests;

/// <summary>The tests that share one cluster.</summary>
[CollectionDefinition(Name)]
public sealed class ToolCommands : ICollectionFixture<ServedCluster>
{
    public const string Name = "Tool commands";
}
