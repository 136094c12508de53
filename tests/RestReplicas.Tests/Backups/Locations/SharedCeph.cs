namespace RestReplicas.Tests.Backups.Locations;

/// <summary>The tests that share one Ceph server.</summary>
[CollectionDefinition(Name)]
public sealed class SharedCeph : ICollectionFixture<CephServer>
{
    public const string Name = "Ceph";
}
