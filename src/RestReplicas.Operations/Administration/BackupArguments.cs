using System.CommandLine;
using RestReplicas.Backups.Encryption;
using RestReplicas.Configuration;
using RestReplicas.Configuration.Loading;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Administration;

/// <summary>The backup location of <c>cluster init</c>: from options, or from answers in a terminal.</summary>
/// <param name="Settings">The section <c>Backups</c>.</param>
/// <param name="S3Secret">The secret access key; null for a directory.</param>
internal sealed record BackupArguments(JsonObject Settings, string? S3Secret)
{
    private const string Usage = "--backups takes s3://bucket/prefix, or an absolute path on the nodes, such as /mnt/backups.";

    private const string GitBashAdvice =
        "Git Bash rewrites arguments that begin with '/'. To prevent that, put MSYS_NO_PATHCONV=1 before the command.";

    private static readonly Option<string> Location = new("--backups")
    {
        Description = "The backup location: s3://bucket/prefix, or a directory on the nodes, best one that all have mounted",
        HelpName = "LOCATION",
        Required = true,
    };

    private static readonly Option<string?> Endpoint =
        new("--s3-endpoint") { Description = "The S3 server; by default, Amazon's", HelpName = "URL" };

    private static readonly Option<string?> Region =
        new("--s3-region") { Description = "The bucket's region; by default, us-east-1", HelpName = "NAME" };

    private static readonly Option<string?> AccessKey =
        new("--s3-access-key") { Description = "The access key ID; without it, S3's settings are asked for", HelpName = "ID" };

    private static readonly Option<string?> SecretPath =
        new("--s3-secret-file") { Description = "A file with the secret access key", HelpName = "FILE" };

    private static readonly List<Option<string?>> S3Options = [Endpoint, Region, AccessKey, SecretPath];

    public static void AddOptions(Command command)
    {
        command.Add(Location);
        S3Options.ForEach(command.Add);
    }

    public static BackupArguments Read(ParseResult parsed, NodePaths paths)
    {
        var location = parsed.GetValue(Location)!;
        var settings = new JsonObject { ["To"] = location, ["KeyFile"] = FileNames.BackupKey, ["GuardBootstrap"] = true };
        if (location.StartsWith(BackupOptions.S3Scheme, StringComparison.Ordinal))
        {
            return ReadS3(parsed, settings);
        }

        if (paths.IsForeign(location))
        {
            throw new UserErrorException($"{Usage} '{location}' {NodePaths.ForeignReason} Nothing was written.\n{GitBashAdvice}");
        }

        if (!paths.IsAbsolute(location))
        {
            throw new UserErrorException(Usage);
        }

        return S3Options.Find(option => parsed.GetValue(option) is not null) is { } unused
            ? throw new UserErrorException($"{unused.Name} needs --backups s3://bucket/prefix.")
            : new BackupArguments(settings, S3Secret: null);
    }

    private static BackupArguments ReadS3(ParseResult parsed, JsonObject settings)
    {
        var endpoint = parsed.GetValue(Endpoint);
        var region = parsed.GetValue(Region);
        var accessKey = parsed.GetValue(AccessKey);
        var secretPath = parsed.GetValue(SecretPath);
        var defaultRegion = new BackupOptions().S3Region;
        if (secretPath is "" || (Console.IsInputRedirected && (accessKey is null || secretPath is null)))
        {
            throw new UserErrorException(
                $"S3 needs {AccessKey.Name} ID and {SecretPath.Name} FILE, and {Endpoint.Name} URL unless it is Amazon's. "
                + "In a terminal, they are asked for. Nothing was written.");
        }

        if (accessKey is null)
        {
            endpoint ??= Ask("The S3 server's URL (Enter for Amazon's)");
            region ??= Ask($"The bucket's region (Enter for {defaultRegion})");
            accessKey = Ask("The access key ID");
        }

        var secret = secretPath is null
            ? SecretPrompt.Ask("The secret access key (not shown)", CancellationToken.None).GetAwaiter().GetResult()
            : SecretFile.Read("--s3-secret-file", secretPath);
        settings["S3Endpoint"] = endpoint;
        settings["S3Region"] = region ?? defaultRegion;
        settings["S3AccessKey"] = accessKey;
        settings["S3SecretFile"] = FileNames.S3Secret;
        return string.IsNullOrWhiteSpace(secret)
            ? throw new UserErrorException("The secret access key is empty. Nothing was written.")
            : new BackupArguments(settings, secret.Trim());
    }

    private static string? Ask(string question)
    {
        Console.Error.Write($"{question}: ");
        return Console.ReadLine()?.Trim() is { Length: > 0 } answer ? answer : null;
    }
}
