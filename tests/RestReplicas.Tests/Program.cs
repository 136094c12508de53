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

(string, string)[] quickVariables = [("SEEDS", "1"), ("STEPS", "40"), ("WEEKS", "2")];
return DotNetTest.HasStarted(args)
    ? await DotNetTest.Run(TestSelection.Apply(args, quickVariables), TestSelection.SharingOfTimedTests, RunOnTestPlatform)
    : await ConsoleRunner.Run(args);

static Task<int> RunOnTestPlatform(string[] arguments) =>
    TestPlatformTestFramework.RunAsync(arguments, SelfRegisteredExtensions.AddSelfRegisteredExtensions);
