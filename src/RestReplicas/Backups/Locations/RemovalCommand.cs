using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups.Locations;

/// <summary>The shell command with which an operator removes files that nodes leave alone.</summary>
internal static class RemovalCommand
{
    /// <summary>Keeps a warning short. After the command has run, the warning names the next backups.</summary>
    private const int MaxBackups = 16;

    /// <param name="folders">Folders of the location, each with a trailing slash. They are named only with the last backups.</param>
    public static string For(BackupOptions options, IReadOnlyList<string> folders, IReadOnlyList<BackupName> backups)
    {
        var files = backups.TakeLast(MaxBackups).Select(name => name.ToString());
        folders = backups.Count <= MaxBackups ? folders : [];
        if (!options.To!.StartsWith(BackupOptions.S3Scheme, StringComparison.Ordinal))
        {
            return $"cd {ShellWord.Quoted(Path.GetFullPath(options.To))} && rm -rf {string.Join(' ', files.Concat(folders))}";
        }

        var patterns = files.Concat(folders.Select(folder => $"{folder}*")).Select(pattern => $"--include {ShellWord.Quoted(pattern)}");
        var endpoint = options.S3Endpoint is { } url ? $" --endpoint-url {ShellWord.Quoted(url)}" : "";
        var bucket = ShellWord.Quoted($"{options.To.TrimEnd('/')}/");
        return $"aws s3 rm {bucket}{endpoint} --recursive --exclude '*' {string.Join(' ', patterns)}";
    }
}
