using RestReplicas.Cluster.Tests;
using RestReplicas.Cluster.Tests.Balancing;
using RestReplicas.Cluster.Tests.Campaigns;
using RestReplicas.Cluster.Tests.Costs;
using RestReplicas.Cluster.Tests.Large;
using Xunit.MicrosoftTestingPlatform;
using Xunit.Runner.InProc.SystemConsole;

return args switch
{
    [CampaignCommand.Name, .. var rest] => await CampaignCommand.Run(rest),
    [CostCommand.Name, .. var rest] => await CostCommand.Run(rest),
    [LargeCommand.Name, .. var rest] => await LargeCommand.Run(rest),
    [BalancerCommand.Name, .. var rest] => await BalancerCommand.Run(rest),
    _ when DotNetTest.HasStarted(args) =>
        await DotNetTest.Run(TestSelection.Apply(args), TestSelection.SharingOfTimedTests, RunOnTestPlatform),
    _ => await ConsoleRunner.Run(args),
};

static Task<int> RunOnTestPlatform(string[] arguments) =>
    TestPlatformTestFramework.RunAsync(arguments, SelfRegisteredExtensions.AddSelfRegisteredExtensions);
