using RestReplicas.Tests;
using Xunit.MicrosoftTestingPlatform;
using Xunit.Runner.InProc.SystemConsole;

return DotNetTest.HasStarted(args)
    ? await DotNetTest.Run(args, FileShare.None, RunOnTestPlatform)
    : await ConsoleRunner.Run(args);

static Task<int> RunOnTestPlatform(string[] arguments) =>
    TestPlatformTestFramework.RunAsync(arguments, SelfRegisteredExtensions.AddSelfRegisteredExtensions);
