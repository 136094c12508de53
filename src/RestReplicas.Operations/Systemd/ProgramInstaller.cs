using RestReplicas.Configuration;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Systemd;

/// <summary>
/// Makes the running program <c>/usr/local/bin/restreplicas</c>. The single file is copied there. Any other build is copied to a folder
/// of its own, and gets a script there, so that no file changes under a running node.
/// </summary>
internal sealed partial class ProgramInstaller
{
    private const string Command = "/usr/local/bin/restreplicas";
    private const string Builds = "/usr/local/lib/restreplicas";
    private const string Cache = "/var/cache/restreplicas";
    private const string Unpacked = $"{Cache}/restreplicas";

    /// <summary>
    /// Unpacks the single file for the service, into the folder named by the argument. .NET would do that without a sync, and it takes
    /// the empty files that a power cut leaves for complete ones.
    /// </summary>
    private const string Unpack = $"""
        cd {Cache}
        rm -rf unfinished
        DOTNET_BUNDLE_EXTRACT_BASE_DIR={Cache}/unfinished {Command} --version
        sync --file-system unfinished
        mkdir -p {Unpacked}
        rm -rf "{Unpacked}/$1"
        mv "unfinished/restreplicas/$1" {Unpacked}
        rm -r unfinished
        sync {Unpacked} {Cache}
        """;

    private readonly string _folder = Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory);
    private readonly string _executable = Environment.ProcessPath!;

    /// <summary>A hash of the program's files.</summary>
    public string Fingerprint => field ??= ComputeFingerprint();

    /// <summary>The runtime's folder is <c>shared/Microsoft.NETCore.App/VERSION</c> beside the host.</summary>
    private static string DotNetHost => Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../../dotnet"));

    private string Target => Path.Combine(Builds, Fingerprint);

    /// <summary>Returns the installed program's release; null if there is none, or if it is the running program.</summary>
    public static string? ReadOtherVersion() =>
        File.Exists(Command) && Environment.ProcessPath != Command ? SystemCommand.Read(Command, "--version") : null;

    public bool DiffersFromInstalledFile() =>
        ProgramPaths.IsSingleFile && !(File.Exists(Command) && HashOf(Command).SequenceEqual(HashOf(_executable)));

    public static void Validate()
    {
        if (!ProgramPaths.IsSelfContained && SystemdService.Hides(DotNetHost))
        {
            throw new UserErrorException(
                $"This program needs {DotNetHost}, but the service cannot see home folders and temporary folders. Nothing was changed. "
                + "Use the single file (docs/start/installation.md), or install .NET for all users.");
        }
    }

    public void Install()
    {
        if (ProgramPaths.IsSingleFile)
        {
            AtomicFile.Copy(_executable, Command, MakeExecutable);
            SystemdService.CreateOwnDirectory(Cache);
            SystemCommand.Run("runuser", "-u", SystemdService.Name, "--", "sh", "-ec", Unpack, "-", Path.GetFileName(_folder));
            SystemCommand.Run("sync", "--file-system", _folder); // so that this command starts again, too
            return;
        }

        if (!Directory.Exists(Target))
        {
            var unfinished = $"{Target}.unfinished";
            SystemCommand.Run("install", "-d", unfinished);
            SystemCommand.Run("cp", "--recursive", "--dereference", "--no-target-directory", _folder, unfinished);
            SystemCommand.Run("chmod", "-R", "u=rwX,go=rX", unfinished);
            SystemCommand.Run("sync", "--file-system", unfinished);
            Renames.MoveDirectory(unfinished, Target);
            FileCalls.SyncParentOf(Target);
        }

        string[] words = ProgramPaths.IsSelfContained
            ? [Path.Combine(Target, Path.GetFileName(_executable))]
            : [DotNetHost, Path.Combine(Target, $"{ProgramPaths.Assembly}.dll")];
        AtomicFile.Write(Command, $"#!/bin/sh\nexec {string.Join(' ', words.Select(ShellWord.Of))} \"$@\"\n", MakeExecutable);
    }

    /// <summary>Removes the files of other builds. The service must be stopped.</summary>
    public void RemoveOthers()
    {
        if (SystemCommand.Read("systemctl", "list-units", "--no-legend", "--state=active", "restreplicas@*") != "")
        {
            return; // nodes of other clusters may still use them
        }

        string[] own = [Fingerprint, Path.GetFileName(_folder)];
        var builds = FoldersIn(Builds).Where(build => FingerprintForm().IsMatch(build.Name));
        foreach (var build in builds.Concat(FoldersIn(Unpacked)).Where(build => !own.Contains(build.Name)))
        {
            build.Delete(recursive: true);
        }
    }

    private static DirectoryInfo[] FoldersIn(string path) =>
        new DirectoryInfo(path) is { Exists: true, LinkTarget: null } parent ? parent.GetDirectories() : [];

    [GeneratedRegex(@"\A[0-9].*-[0-9a-f]{16}(\.unfinished)?\z")]
    private static partial Regex FingerprintForm();

    private static void MakeExecutable(string file) => SystemCommand.Run("chmod", "755", file);

    private static byte[] HashOf(string file)
    {
        using var content = File.OpenRead(file);
        return SHA256.HashData(content);
    }

    private string ComputeFingerprint()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var files = ProgramPaths.IsSingleFile ? [_executable] : Directory.GetFiles(_folder);
        foreach (var file in files.Order(StringComparer.Ordinal))
        {
            hash.AppendData(HashOf(file));
        }

        return $"{ProductVersion.Version}-{Convert.ToHexStringLower(hash.GetCurrentHash(), 0, 8)}";
    }
}
