namespace RestReplicas.Protocol.Tests.Rules.Membership;

/// <summary>PROTOCOL.md, Members and invariant 12: who votes, and what a majority of them has.</summary>
public sealed class MembershipTests
{
    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    [InlineData(3, 2)]
    [InlineData(4, 3)]
    [InlineData(5, 3)]
    public void A_majority_is_the_smallest_number_above_half_of_the_voters(int voters, int majority)
    {
        Assert.Equal(majority, Of(voters).Majority);
        Assert.True(majority * 2 > voters);
    }

    [Theory]
    [InlineData(7, new long[] { 7 })]
    [InlineData(7, new long[] { 7, 9, 4 })]
    [InlineData(4, new long[] { 4, 4, 9 })]
    [InlineData(4, new long[] { 4, 9 })]
    [InlineData(3, new long[] { 1, 2, 3, 4, 5 })]
    public void ReachedByMajority_returns_the_highest_value_that_a_majority_of_voters_has_reached(long reached, long[] each)
    {
        Assert.Equal(reached, Of(each.Length).ReachedByMajority(v => each[Peers.Number(v.Name) - 1]));
    }

    [Fact]
    public void A_configuration_recognizes_a_voter_only_if_both_name_and_disk_id_match()
    {
        Assert.True(Of(3).Names(Peers.Name(2), Peers.Disk(2)));
        Assert.False(Of(3).Names(Peers.Name(2), Peers.Disk(22)));
        Assert.False(Of(3).Names(Peers.Name(1), Peers.Disk(2)));
    }

    [Fact]
    public void A_configuration_keeps_its_cluster_id_and_voters_when_encoded_and_decoded()
    {
        var read = ClusterConfiguration.Decode(Of(3).Encode().Span);
        Assert.Equal((ReplicaDriver.Cluster, 3), (read.Cluster, read.Voters.Count));
        Assert.Equal(Of(3).Voters, read.Voters);
    }

    [Fact]
    public void Decoding_a_configuration_of_an_unknown_format_throws()
    {
        var newer = Encoding.UTF8.GetString(Of(3).Encode().Span).Replace("\"Format\":1", "\"Format\":99", StringComparison.Ordinal);
        Assert.Throws<InvariantBrokenException>(() => ClusterConfiguration.Decode(Encoding.UTF8.GetBytes(newer)));
    }

    private static ClusterConfiguration Of(int voters) =>
        new(ReplicaDriver.Cluster, [.. Enumerable.Range(1, voters).Select(i => new Voter(Peers.Name(i), Peers.Disk(i)))]);
}
