namespace RestReplicas.Protocol.Tests.Rules.Membership;

/// <summary>One disk, one vote: a copied data directory never becomes another voter (PROTOCOL.md, Members).</summary>
public sealed class CopiedDiskTests
{
    [Fact]
    public void Adding_a_voter_with_another_voters_disk_id_to_a_configuration_throws()
    {
        var configuration = new ClusterConfiguration(new(Guid.NewGuid()), [new(new("n1"), new(Guid.NewGuid())), new(new("n2"), new(Guid.NewGuid()))]);

        Assert.Throws<InvariantBrokenException>(() => configuration.With(new(new("n3"), configuration.Voters[1].Disk)));
    }
}
