using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Deployment;

namespace RestReplicas.CommandLine.Tests.Deployment;

public sealed class DeploymentPlanTests
{
    private static readonly NodeDifference Running = new() { Version = "1.0.10", IsInstalled = true, IsRunning = true, Revision = 5 };

    [Theory]
    [InlineData(1, 0, true)]
    [InlineData(2, 1, false)]
    [InlineData(3, 0, true)]
    [InlineData(3, 1, false)]
    [InlineData(4, 1, false)]
    [InlineData(5, 1, true)]
    [InlineData(5, 2, false)]
    public void Beside_a_missing_machine_a_voter_restarts_only_if_a_majority_remains(int voters, int missing, bool restarts)
    {
        var plan = Plan(voters, missing, Running with { Starts = true });

        Assert.All(plan.Nodes, node => Assert.Equal((restarts, !restarts), (node.Restarts, node.IsPostponed)));
    }

    [Theory]
    [InlineData(true, "n2 n3 n1")]
    [InlineData(false, "n3 n1 n2")]
    public void A_node_that_is_not_ready_precedes_restarts_but_delays_no_key(bool restarts, string order)
    {
        var plan = Plan(voters: 3, missing: 0, Running with { Starts = restarts }, notReady: "n2");

        Assert.Equal(order.Split(' '), plan.Order(plan.Nodes, plan.Leader).Select(node => node.Name));
    }

    [Fact]
    public void Only_replace_undoes_what_a_machine_has()
    {
        (NodeDifference Node, string Reason)[] conflicts =
        [
            (Running with { Record = new DeploymentRecord("3 other", []), InstalledRevision = 3 }, "does not descend"),
            (Running with { InstalledRevision = 6 }, "Revision 6 is installed"),
            (Running with { InstalledRevision = 5, ChangedFiles = ["tls.pem"] }, "differs in tls.pem"),
            (Running with { LostKeys = ["billing"] }, "lacks them: billing"),
        ];
        foreach (var (node, reason) in conflicts)
        {
            Assert.Contains(reason, Assert.Throws<UserErrorException>(() => Check(node, replaces: false)).Message);
            Check(node, replaces: true);
        }

        Check(Running with { Record = new DeploymentRecord("3 own", []), InstalledRevision = 3 }, replaces: false);
    }

    [Fact]
    public void An_older_program_is_refused_even_with_replace()
    {
        Check(Running with { ReplacedVersion = "1.0.9" }, replaces: false);

        Assert.Throws<UserErrorException>(() => Check(Running with { ReplacedVersion = "1.0.11" }, replaces: true));
    }

    private static void Check(NodeDifference node, bool replaces) =>
        DeploymentChecks.Run([new PlannedNode("n1", node)], new HashSet<string> { "3 own" }, replaces);

    private static DeploymentPlan Plan(int voters, int missing, NodeDifference difference, string? notReady = null)
    {
        var names = Enumerable.Range(1, voters).Select(number => $"n{number}").ToList();
        var nodes = names.ToDictionary(name => name, name => new NodeDescription { Address = name, Voter = true });
        var replies = names.SkipLast(missing)
            .ToDictionary(name => name, name => new SessionReply { Difference = difference, IsReady = name != notReady, Leader = "n1" });
        return new DeploymentPlan(replies, [.. names.TakeLast(missing)], new ClusterDescription { Nodes = nodes, Settings = [] });
    }
}
