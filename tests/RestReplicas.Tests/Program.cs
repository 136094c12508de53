using RestReplicas.Tests;
using RestReplicas.Tests.Storage.Files;
using Xunit.MicrosoftTestingPlatform;
using Xunit.Runner.InProc.SystemConsole;

// The nodes in this process take SIGTERM for themselves: they would drain, and the run would go on.
const int Terminated = 128 + Posix.SigTerm;
using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => Environment.Exit(Terminated));

if (args is [FailingCallCampaign.Command, var folder])
{
    return await FailingCallCampaign.Run(folder);
}

return DotNetTest.HasStarted(args)
    ? await DotNetTest.Run(TestSelection.Apply(args, ("SEEDS", "2"), ("STEPS", "200")), FileShare.None, RunOnTestPlatform)
    : await ConsoleRunner.Run(args);

static Task<int> RunOnTestPlatform(string[] arguments) =>
    TestPlatformTestFramework.RunAsync(arguments, SelfRegisteredExtensions.AddSelfRegisteredExtensions);
