using RestReplicas.Clients.Tests;
using RestReplicas.Clients.Tests.DotNet;
using RestReplicas.Clients.Tests.DotNet.Subscriptions;
using Xunit.MicrosoftTestingPlatform;
using Xunit.Runner.InProc.SystemConsole;

if (args is [LeaseHolder.Command, var nodes])
{
    await LeaseHolder.Lead(nodes);
}

if (args is [Invoicing.Command, var addresses])
{
    await Invoicing.Run(addresses);
}

return DotNetTest.HasStarted(args)
    ? await DotNetTest.Run(TestSelection.Apply(args), FileShare.Read, RunOnTestPlatform)
    : await ConsoleRunner.Run(args);

static Task<int> RunOnTestPlatform(string[] arguments) =>
    TestPlatformTestFramework.RunAsync(arguments, SelfRegisteredExtensions.AddSelfRegisteredExtensions);
