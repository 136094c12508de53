using System.Diagnostics.CodeAnalysis;
using RestReplicas.Platform;
using Xunit.Sdk;

namespace RestReplicas.Harness;

/// <summary>
/// Finds what a test needs beside the .NET SDK, and skips the test if this machine lacks it. <c>tests/run</c> looks for the words
/// "is not installed" in the reasons, and does not pass with such a skip.
/// </summary>
internal static class Needs
{
    /// <summary>Returns the path of a program, or null. /usr/sbin need not be on the PATH.</summary>
    public static string? Find(string name)
    {
        string[] folders = [.. Environment.GetEnvironmentVariable("PATH")?.Split(Path.PathSeparator) ?? [], "/usr/sbin", "/sbin"];
        var file = CurrentSystem.IsWindows && !Path.HasExtension(name) ? $"{name}.exe" : name;
        return folders.Select(folder => Path.Combine(folder, file)).FirstOrDefault(File.Exists);
    }

    /// <summary>Returns the path of a program, which is given by its name or its path.</summary>
    public static string Program(string name) => Find(name) ?? throw NotInstalled(name);

    /// <summary>For the programs that a script starts.</summary>
    public static void Programs(params string[] names)
    {
        foreach (var name in names)
        {
            Program(name);
        }
    }

    /// <summary>Returns the path of a file or folder that a package installs.</summary>
    public static string Installed(string path, string package) => Path.Exists(path) ? path : throw NotInstalled(package);

    /// <summary>Returns the path of data that is not part of the repository, in the folder <c>shared</c> beside the clone.</summary>
    public static string Shared(string name)
    {
        var path = Path.GetFullPath(Path.Combine(Processes.Programs.Repository, "..", "shared", name));
        Assert.SkipUnless(Path.Exists(path), $"../shared/{name} is not there. docs/contribute/testing.md says where to get it.");
        return path;
    }

    /// <summary>Returns the path of an earlier release's RestReplicas.dll, which the upgrade scripts in tests/e2e build.</summary>
    public static string EarlierRelease()
    {
        var program = Environment.GetEnvironmentVariable("RESTREPLICAS_EARLIER");
        Assert.SkipWhen(string.IsNullOrEmpty(program), "RESTREPLICAS_EARLIER names no earlier release. The upgrade scripts set it.");
        Assert.True(File.Exists(program), $"RESTREPLICAS_EARLIER names '{program}', which does not exist.");
        return program;
    }

    /// <param name="action">What the test needs Linux for, such as "mount a file system".</param>
    public static void Linux(string action) => Assert.SkipUnless(CurrentSystem.IsLinux, $"The test needs Linux, to {action}.");

    /// <param name="action">What the test cannot do on Windows, such as "send a signal".</param>
    public static void Unix(string action) => Assert.SkipWhen(CurrentSystem.IsWindows, $"The test needs Linux or macOS, to {action}.");

    /// <param name="has">Whether the test has what only root gets.</param>
    /// <param name="action">What the test needs root for, such as "mount a file system".</param>
    public static void Root([DoesNotReturnIf(false)] bool has, string action) => Assert.SkipUnless(has, $"Only root can {action}.");

    /// <summary>Returns the exception that skips the test.</summary>
    public static SkipException NotInstalled(string name) =>
        SkipException.ForSkip($"{name} is not installed, or not on the PATH. tests/run installs what is missing.");
}
