using RestReplicas.Api.Cluster;
using RestReplicas.Api.Neighbours;

namespace RestReplicas.Tests.Api.Neighbours;

public sealed class LeaderBalanceTests
{
    private static readonly string[] Machines = ["n1", "n2", "n3", "n4", "n5"];

    /// <param name="leaders">Who leads clusters a, b and so on; the last one decides. A dot: it is not known.</param>
    [Theory]
    [InlineData("n1", "n1 n2 n3", null)]
    [InlineData("n1 n1", "n1 n2 n3", "n2")]
    [InlineData("n1 n2 n1", "n1 n2 n3", "n3")]
    [InlineData("n1 n2 n1", "n1 n2", null)] // two and one are as even as it gets
    [InlineData("n1 n2 n1 n1", "n1 n2", "n2")]
    [InlineData("n1 n2 n2 n1", "n1 n2", null)] // n3 is dead
    [InlineData(". n1 n1", "n1 n2 n3", "n2")]
    [InlineData(". . n1", "n1 n2 n3", null)]
    [InlineData("n1 n1", "n1", null)]
    public void Leadership_moves_to_a_machine_that_leads_at_least_two_fewer_clusters(string leaders, string voters, string? to)
    {
        var names = leaders.Split(' ');
        var neighbours = names[..^1].Select((leader, i) => Neighbour(i, leader == "." ? null : leader)).ToList();
        Assert.Equal(to, LeaderBalance.Find(Name(names.Length - 1), names[^1], neighbours, voters.Split(' '))?.To);
    }

    [Fact]
    public void Clusters_with_leaders_on_the_same_machine_take_turns_to_move_them_in_reverse_name_order()
    {
        NeighbourCluster[] all = [Neighbour(0, "n1"), Neighbour(1, "n1"), Neighbour(2, "n2"), Neighbour(3, "n1")];
        int Before(int cluster) => LeaderBalance.Find(Name(cluster), "n1", [.. all.Where(other => other != all[cluster])], ["n1", "n2", "n3"])!.Before;

        Assert.Equal((2, 1, 0), (Before(0), Before(1), Before(3)));
    }

    /// <summary>All leaders look at the same time, and wait for many looks before they move, as <see cref="LeaderSpreader"/> does.</summary>
    [Fact, Tier(Tier.Full)]
    public void Rebalancing_ends_from_any_start_with_leaders_spread_as_evenly_as_the_voters_allow()
    {
        for (var seed = 0; seed < 5_000; seed++)
        {
            var random = new Random(seed);
            var alive = Machines[..random.Next(1, Machines.Length + 1)];
            var allVoteEverywhere = random.Next(2) == 0;
            var voters = Enumerable.Range(0, random.Next(1, 10))
                .Select(_ => allVoteEverywhere ? alive : [.. alive.Where(_ => random.Next(3) > 0).DefaultIfEmpty(alive[0])]).ToArray();
            var leaders = voters.Select(names => names[random.Next(names.Length)]).ToArray();
            var silent = leaders.Select(_ => random.Next(10) == 0).ToArray(); // neither answers its neighbours nor looks after itself
            var waited = new int[leaders.Length];
            for (var round = 0; ; round++)
            {
                var moves = leaders.Select((leader, i) => silent[i] ? null : LeaderBalance.Find(
                    Name(i), leader, [.. leaders.Select((other, j) => Neighbour(j, silent[j] ? null : other)).Where((_, j) => j != i)], voters[i])).ToList();
                if (moves.TrueForAll(move => move is null))
                {
                    break;
                }

                Assert.True(round < 1000, $"seed {seed} does not end: {string.Join(' ', leaders)}");
                for (var i = 0; i < leaders.Length; i++)
                {
                    waited[i] = moves[i] is null ? 0 : waited[i] + 1;
                    if (moves[i] is { } move && waited[i] > 12 * (1 + move.Before))
                    {
                        (leaders[i], waited[i]) = (move.To, 0);
                    }
                }
            }

            int Led(string machine) => leaders.Where((leader, i) => leader == machine && !silent[i]).Count();
            Assert.All(leaders.Index().Where(one => !silent[one.Index]), one =>
                Assert.True(voters[one.Index].All(voter => Led(one.Item) - Led(voter) < 2), $"seed {seed} ends unevenly: {string.Join(' ', leaders)}"));
        }
    }

    private static string Name(int cluster) => ((char)('a' + cluster)).ToString();

    private static NeighbourCluster Neighbour(int cluster, string? leader) => new(Name(cluster), "http://127.0.0.1", leader);
}
