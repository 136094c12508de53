using RestReplicas.Protocol.Tests;
using Xunit.MicrosoftTestingPlatform;
using Xunit.Runner.InProc.SystemConsole;

if (!args.Any(argument => argument is "--server" or "--internal-msbuild-node"))
{
    return await ConsoleRunner.Run(args);
}

// The simulations only compute. `dotnet test` runs them beside tests that watch time limits, so they take what those leave.
using var process = Process.GetCurrentProcess();
if (process.PriorityClass == ProcessPriorityClass.Normal)
{
    process.PriorityClass = ProcessPriorityClass.BelowNormal;
}

var selection = TestSelection.Apply(args, ("SEEDS", "5"));
return await TestPlatformTestFramework.RunAsync(selection, SelfRegisteredExtensions.AddSelfRegisteredExtensions);
