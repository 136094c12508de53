using RestReplicas.Findings;
using RestReplicas.Operations.Deployment;

namespace RestReplicas.CommandLine.Tests.Deployment;

public sealed class FinalChecksTests
{
    private const string Denied = "This node cannot make backups in s3://new: AccessDenied.";

    [Theory]
    [InlineData("backup", Denied)]
    [InlineData("log", Denied)]
    [InlineData("old backups", null)]
    public void A_deployment_fails_only_if_backups_are_refused(string topic, string? expected)
    {
        var check = new CheckResult(Check.Backups.Name, CheckStates.Warning, Denied, ["n1"]) { Topic = topic };

        Assert.Equal(expected, FinalChecks.FindRefusedBackups([check]));
    }
}
