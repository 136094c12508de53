using static RestReplicas.Cluster.Tests.Membership.HandMadeCluster;

namespace RestReplicas.Cluster.Tests.Membership;

/// <summary>
/// A cluster goes through the manual's procedures in a random order. After each, a minority with the leader fails. <c>SEED</c> chooses
/// another life, and <c>ROUNDS</c> says how often each procedure comes.
/// </summary>
[MostlyWaiting]
public sealed class ClusterLifeTests : ClusterTest
{
    private const int MaxVoters = 5;
    private const int MaxLearners = 2;

    private static readonly int Seed = NumberIn("SEED");

    private readonly Random _random = new(Seed);
    private readonly HandMadeCluster _cluster;

    public ClusterLifeTests() => _cluster = new HandMadeCluster(PrepareCluster(Shape with { RedisServers = Seed % 2 }));

    private List<ReplicaProcess> Learners => [.. _cluster.Running.Except(_cluster.Voters)];

    [Fact]
    [Tier(Tier.Extended)]
    public async Task After_each_procedure_a_running_majority_elects_a_leader_and_has_all_writes()
    {
        Func<Task>[] procedures = [AddLearner, Grow, Shrink, ReplaceMachine, MoveOne, MoveAll, Restore, RestartWithoutMinority];
        var rounds = Enumerable.Range(0, NumberIn("ROUNDS")).SelectMany(_ => Shuffled(procedures));
        await _cluster.Bootstrap(voters: 1);
        foreach (var procedure in (Func<Task>[])[Grow, Grow, Grow, .. rounds])
        {
            var voters = string.Join(", ", _cluster.Voters.Select(node => node.Name));
            TestContext.Current.TestOutputHelper?.WriteLine($"SEED={Seed}: {procedure.Method.Name}, with the voters {voters}");
            await procedure();

            var minority = await MinorityWithLeader();
            await Kill(minority);
            await _cluster.AssertWorks();
            await Start(minority);
        }
    }

    private static int NumberIn(string variable) => int.TryParse(Environment.GetEnvironmentVariable(variable), out var number) ? number : 1;

    private async Task AddLearner()
    {
        if (Learners.Count == MaxLearners)
        {
            await _cluster.Remove(AnyOf(Learners));
        }

        await StartNewNode();
    }

    private async Task Grow()
    {
        if (_cluster.Voters.Count == MaxVoters)
        {
            await Shrink();
        }

        var promotesLearner = Learners.Count > 0 && _random.Next(2) == 0;
        await _cluster.Promote(promotesLearner ? AnyOf(Learners) : await StartNewNode());
    }

    private Task Shrink() => _cluster.Remove(AnyOf(_cluster.Voters));

    private Task ReplaceMachine()
    {
        var node = AnyOf(_cluster.Voters);
        NameSomeVoters(node);
        return _cluster.ReplaceMachine(node);
    }

    private async Task MoveOne()
    {
        var node = AnyOf(_cluster.Running);
        await node.Process.Stop();
        ChangeAddress(node);
        SetVoters(node, _cluster.Voters);
        await Start(node);
    }

    private async Task MoveAll()
    {
        var all = _cluster.Running.ToList();
        await Kill(all);
        all.ForEach(ChangeAddress);
        all.ForEach(node => SetVoters(node, _cluster.Voters));
        await Start(all);
    }

    private Task Restore() => _cluster.Restore(AnyOf(_cluster.Voters));

    private async Task RestartWithoutMinority()
    {
        var all = _cluster.Running;
        var missing = await MinorityWithLeader();
        await Kill(all);
        await Start(all.Except(missing));
        await _cluster.AssertWorks();
        await Start(missing);
    }

    private async Task<ReplicaProcess> StartNewNode()
    {
        var node = AnyOf(_cluster.Stopped);
        ChangeAddress(node);
        NameSomeVoters(node);
        await Start(node);
        return node;
    }

    /// <summary>A node with an empty disk needs at least one other voter in its settings.</summary>
    private void NameSomeVoters(ReplicaProcess node) => SetVoters(node, Shuffled(_cluster.Voters.Except([node])).Take(_random.Next(1, 3)));

    /// <summary>Returns no node if there are fewer than three voters.</summary>
    private async Task<List<ReplicaProcess>> MinorityWithLeader()
    {
        var leader = await _cluster.Leader();
        return [.. Shuffled(_cluster.Voters).OrderByDescending(node => node == leader).Take((_cluster.Voters.Count - 1) / 2)];
    }

    private ReplicaProcess AnyOf(IReadOnlyList<ReplicaProcess> nodes) => nodes[_random.Next(nodes.Count)];

    private T[] Shuffled<T>(IEnumerable<T> items)
    {
        var shuffled = items.ToArray();
        _random.Shuffle(shuffled);
        return shuffled;
    }
}
