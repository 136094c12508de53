using RestReplicas.CommandLine.Tests;
using Xunit.MicrosoftTestingPlatform;
using Xunit.Runner.InProc.SystemConsole;

return DotNetTest.HasStarted(args)
    ? await DotNetTest.Run(TestSelection.Apply(args), FileShare.Read, RunOnTestPlatform)
    : await ConsoleRunner.Run(args);

static Task<int> RunOnTestPlatform(string[] arguments) =>
    TestPlatformTestFramework.RunAsync(arguments, SelfRegisteredExtensions.AddSelfRegisteredExtensions);
