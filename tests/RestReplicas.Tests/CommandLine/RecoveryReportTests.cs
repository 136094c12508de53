using RestReplicas.Backups.Restore;
using RestReplicas.CommandLine.Restore;

namespace RestReplicas.Tests.CommandLine;

public sealed class RecoveryReportTests
{
    [Theory]
    [InlineData("n1 n2 n3", "n2 and n3", "Each gets its vote when it has caught up.")]
    [InlineData("n1", "n2 and n3", "Each gets its vote when it has caught up.")]
    [InlineData("n1 b c", "b and c", "Then give each its vote: PUT /cluster/voters/b.")]
    [InlineData("n1 n2 n4", "n2 and n4", "Then give a vote to n4: PUT /cluster/voters/n4.")]
    public void The_next_step_promises_a_vote_only_to_voters_of_the_recovered_data(string configured, string nodes, string votes)
    {
        var cluster = new ClusterOptions();
        Array.ForEach(configured.Split(' '), name => cluster.Voters[name] = $"http://{name}:9081");
        var arguments = new RestoreArguments("data", "local.db", new NodeName("n1"), cluster, new BackupOptions());

        var step = RecoveryReport.HowToAddVoters(arguments, [new NodeName("n2"), new NodeName("n3")]);

        Assert.Equal($"Next, move the data directories of {nodes} aside, and start all nodes. {votes}", step);
    }
}
