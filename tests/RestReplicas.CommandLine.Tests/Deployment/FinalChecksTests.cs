using RestReplicas.Findings;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Deployment;

namespace RestReplicas.CommandLine.Tests.Deployment;

public sealed class FinalChecksTests
{
    private const string Denied = "This node cannot make backups in s3://new: AccessDenied.";

    [Theory]
    [InlineData("Backups:To", FileNames.Settings, "backup", Denied)]
    [InlineData(null, FileNames.S3Secret, "log", Denied)]
    [InlineData(null, FileNames.Keys, "backup", null)]
    [InlineData("Documents:MaxBytes", FileNames.Settings, "backup", null)]
    [InlineData("Backups:To", FileNames.Settings, "old backups", null)]
    public void A_deployment_fails_only_if_the_backups_that_it_has_set_up_are_refused(
        string? setting, string file, string topic, string? expected)
    {
        var node = new NodeDifference
        {
            Version = "1.0",
            IsInstalled = true,
            ChangedFiles = [file],
            ChangedSettings = setting is null ? [] : [setting],
        };
        var check = new CheckResult(Check.Backups.Name, CheckStates.Warning, Denied, ["n1"]) { Topic = topic };

        Assert.Equal(expected, FinalChecks.FindRefusedBackups([node], [check]));
    }
}
