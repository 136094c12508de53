using RestReplicas.Api.Consistency;
using RestReplicas.Model.History;

namespace RestReplicas.Tests.Api.Consistency;

public sealed class ReadPlannerTests
{
    private static readonly ReadRequirements Local =
        new(ReadConsistency.Local, MaxStaleness: null, MinPosition: null, TimeSpan.FromSeconds(5), OnlyIfCached: false);

    private static readonly ReadFacts Follower =
        new(new Term(2), Applied: At(2, 10), Last: At(2, 12), Staleness: TimeSpan.FromSeconds(1));

    private static readonly Dictionary<string, ReadRequirements> Reads = new()
    {
        ["local"] = Local,
        ["current"] = Local with { PrefersCurrent = true },
        ["current stream"] = Local with { PrefersCurrent = true, IsEndless = true },
        ["leader"] = Local with { Consistency = ReadConsistency.Leader },
        ["leader, cached"] = Local with { Consistency = ReadConsistency.Leader, OnlyIfCached = true },
        ["leader, 2.13"] = Local with { Consistency = ReadConsistency.Leader, MinPosition = At(2, 13) },
        ["linearizable"] = Local with { Consistency = ReadConsistency.Linearizable },
        ["linearizable, 2.11"] = Local with { Consistency = ReadConsistency.Linearizable, MinPosition = At(2, 11) },
        ["1 s"] = Local with { MaxStaleness = TimeSpan.FromSeconds(1) },
        ["0 s"] = Local with { MaxStaleness = TimeSpan.Zero },
        ["0 s, cached"] = Local with { MaxStaleness = TimeSpan.Zero, OnlyIfCached = true },
        ["1.99"] = Local with { MinPosition = At(1, 99) },
        ["2.10"] = Local with { MinPosition = At(2, 10) },
        ["2.13"] = Local with { MinPosition = At(2, 13) },
        ["3.20"] = Local with { MinPosition = At(3, 20) },
        ["seen 2.12"] = Local with { Seen = At(2, 12) },
        ["seen 2.13"] = Local with { Seen = At(2, 13) },
        ["at noon"] = Local.With(new PointInTime("noon", Time: 12, Position: null)),
        ["at 2.13"] = Local.With(new PointInTime("2.13", Time: 0, At(2, 13))),
    };

    private static readonly Dictionary<string, ReadFacts> Nodes = new()
    {
        ["follower"] = Follower,
        ["leader"] = Follower with { Leads = true },
        ["stopping leader"] = Follower with { Leads = true, IsStopping = true },
        ["unbounded"] = Follower with { Staleness = null },
        ["damaged"] = Follower with { IsDamaged = true },
        ["without data"] = Follower with { AwaitsData = true },
        ["closed"] = Follower with { HasFoundLeader = true },
        ["seeking"] = Follower with { SeeksLeader = true },
    };

    [Theory]
    [InlineData("local", "follower", false, true)]
    [InlineData("local", "leader", false, false)]
    [InlineData("current", "follower", false, true)]
    [InlineData("current", "follower", true, false)]
    [InlineData("1 s", "follower", false, true)]
    [InlineData("0 s", "follower", true, false)]
    [InlineData("2.10", "follower", false, false)]
    [InlineData("at noon", "follower", false, false)]
    public void A_follower_may_be_behind_unless_the_read_is_confirmed_or_names_its_state(
        string read, string node, bool isConfirmed, bool expected) =>
        Assert.Equal(expected, ReadPlanner.MayBeBehind(Reads[read], new ReadProgress(isConfirmed), Nodes[node]));

    /// <summary>The node's state stays as it is. The Boolean says whether a leader confirms the read when it is asked.</summary>
    [Theory]
    [InlineData("local", "follower", false, "Serve")]
    [InlineData("local", "unbounded", false, "Serve")]
    [InlineData("local", "damaged", true, "Forward Damaged")]
    [InlineData("local", "without data", true, "Forward NoData")]
    [InlineData("current", "unbounded", false, "Serve")]
    [InlineData("leader", "leader", false, "Serve")]
    [InlineData("leader", "follower", true, "Forward NoLeader")]
    [InlineData("leader, cached", "follower", true, "Forward TooStale")]
    [InlineData("linearizable", "follower", true, "Ask Serve")]
    [InlineData("linearizable", "leader", true, "Ask Serve")]
    [InlineData("linearizable", "leader", false, "Ask Refuse NotConfirmed")]
    [InlineData("linearizable", "stopping leader", false, "Ask Forward NotConfirmed")]
    [InlineData("linearizable", "closed", true, "Forward NotConfirmed")]
    [InlineData("linearizable", "seeking", false, "WaitForLeader Ask Refuse NotConfirmed")]
    [InlineData("linearizable, 2.11", "follower", true, "Ask WaitBriefly Forward TooStale")]
    [InlineData("1 s", "follower", false, "Serve")]
    [InlineData("1 s", "unbounded", false, "AskBriefly WaitBriefly Forward TooStale")]
    [InlineData("0 s", "follower", true, "AskBriefly Serve")]
    [InlineData("0 s", "leader", false, "AskBriefly WaitBriefly Ask Refuse TooStale")]
    [InlineData("0 s, cached", "follower", true, "WaitBriefly Forward TooStale")]
    [InlineData("0 s, cached", "leader", true, "WaitBriefly Ask Serve")]
    [InlineData("1.99", "follower", false, "Serve")]
    [InlineData("2.10", "follower", false, "Serve")]
    [InlineData("2.13", "follower", true, "AskBriefly WaitBriefly Forward TooStale")]
    [InlineData("2.13", "leader", true, "AskBriefly WaitBriefly Wait Refuse TooStale")]
    [InlineData("3.20", "leader", true, "AskBriefly WaitBriefly Refuse WriteLost")]
    [InlineData("3.20", "leader", false, "AskBriefly WaitBriefly Ask Wait Refuse TooStale")]
    [InlineData("seen 2.12", "leader", true, "AskBriefly WaitBriefly Wait Refuse TooStale")]
    [InlineData("seen 2.13", "leader", true, "AskBriefly WaitBriefly Wait Serve")]
    [InlineData("seen 2.13", "follower", true, "AskBriefly WaitBriefly Forward TooStale")]
    [InlineData("at noon", "follower", true, "AskBriefly WaitBriefly Forward TooStale")]
    [InlineData("at noon", "leader", true, "AskBriefly WaitBriefly WaitForRestorePoint Serve")]
    [InlineData("at 2.13", "leader", true, "AskBriefly WaitBriefly WaitForNextEntry Wait Refuse TooStale")]
    public void A_read_takes_the_steps_in_the_table(string read, string node, bool confirms, string expected)
    {
        var decisions = Run(Reads[read], () => Nodes[node], confirms);

        var words = decisions.Select(each => each.Obstacle == ReadObstacle.None ? $"{each.Step}" : $"{each.Step} {each.Obstacle}");
        Assert.Equal(expected, string.Join(' ', words));
    }

    [Theory]
    [InlineData("leader, 2.13", "leader", false)]
    [InlineData("leader, 2.13", "follower", true)]
    [InlineData("2.13", "follower", false)]
    [InlineData("2.13", "damaged", true)]
    [InlineData("2.10", "follower", true)]
    public void A_wait_ends_when_the_state_is_recent_enough_or_the_node_cannot_serve_the_read(string read, string node, bool ends) =>
        Assert.Equal(ends, ReadPlanner.EndsWait(Reads[read], new ReadProgress(IsConfirmed: false), Nodes[node]));

    [Fact, Tier(Tier.Full)]
    public void No_change_of_the_node_makes_a_read_repeat_a_step_or_pass_without_its_confirmation()
    {
        var random = new Random(1);
        foreach (var read in Reads.Values.SelectMany(read => Enumerable.Repeat(read, 1000)))
        {
            var confirms = random.Next(2) == 0;

            var last = Run(read, () => Nodes.Values.ElementAt(random.Next(Nodes.Count)), confirms)[^1];

            var needsConfirmation = read.Consistency == ReadConsistency.Linearizable || read.MaxStaleness == TimeSpan.Zero;
            Assert.False(last.Step == ReadStep.Serve && needsConfirmation && !confirms, $"{read}");
        }
    }

    private static List<ReadDecision> Run(ReadRequirements read, Func<ReadFacts> node, bool confirms)
    {
        var decisions = new List<ReadDecision>();
        var progress = new ReadProgress(IsConfirmed: false);
        while (decisions is not [.., { Step: ReadStep.Serve or ReadStep.Forward or ReadStep.Refuse }])
        {
            var decision = ReadPlanner.Decide(read, progress, node());
            Assert.DoesNotContain(decision, decisions);
            decisions.Add(decision);
            progress = progress.After(decision.Step);
            if (decision.Step is ReadStep.Ask or ReadStep.AskBriefly)
            {
                progress = progress with { IsConfirmed = confirms };
            }
        }

        return decisions;
    }

    private static Position At(long term, long index) => new(new Term(term), index);
}
