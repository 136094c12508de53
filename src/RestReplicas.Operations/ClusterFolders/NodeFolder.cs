using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Configuration;
using RestReplicas.Api.Access;
using RestReplicas.Backups;
using RestReplicas.Backups.Encryption;
using RestReplicas.CommandLine.Keys;
using RestReplicas.Common.Credentials;
using RestReplicas.Configuration;
using RestReplicas.Configuration.Loading;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.ClusterFolders;

/// <summary>The folder with all that one node needs: in the cluster's folder, copied to a machine, or installed there.</summary>
internal sealed class NodeFolder(string root)
{
    public string Root { get; } = Path.GetFullPath(root);

    public bool Exists => File.Exists(SettingsFile) && File.Exists(PathOf(FileNames.MonitorKey));

    public string SettingsFile => PathOf(FileNames.Settings);

    /// <summary>The node's settings, with absolute paths.</summary>
    public Settings Settings => field ??= ParseSettings(File.ReadAllText(SettingsFile), SettingsFile, AbsolutePaths());

    /// <summary>The revision of the cluster's folder from which this folder was written; null if it has none.</summary>
    public long? Revision => FolderRevision.Read(Root);

    public BootstrapPermits Permits => new(PathOf(FileNames.Data));

    /// <summary>Whether <c>serve</c> has run in this folder.</summary>
    public bool HasData => File.Exists(Path.Combine(Root, FileNames.Data, "current"));

    /// <summary>Whether somebody has changed the settings since <see cref="WriteSettings"/>.</summary>
    public bool HasEditedSettings =>
        File.Exists(SettingsFile)
        && !(File.ReadAllText(SettingsFile).Split('\n', 2) is [var header, var json] && header.TrimEnd() == HeaderOf(json));

    /// <param name="source">The beginning of an error's message.</param>
    public static Settings ParseSettings(string json, string source, Dictionary<string, string?>? overrides = null) =>
        Explain(source, () => Settings.Read(Load(json).AddInMemoryCollection(overrides).Build()));

    /// <summary>Like <see cref="ParseSettings"/>, and also checks the paths, and the settings that only .NET reads.</summary>
    public static void ValidateSettings(string json, string source, NodePaths paths) => Explain(source, () =>
    {
        var configuration = Load(json).Build();
        LoggingSettings.Check(configuration);
        RefuseForeignPaths(configuration, paths);
        return Settings.Read(configuration);
    });

    /// <summary>Returns the content of a settings file.</summary>
    public static string WithHeader(string json) => $"{HeaderOf(json)}\n{json}";

    public string PathOf(string file) => Path.Combine(Root, file);

    public void WriteSettings(string json) => AtomicFile.Write(SettingsFile, WithHeader(json));

    /// <summary>
    /// Returns the names of the settings that differ in another folder. All settings differ if that folder's file is damaged.
    /// </summary>
    public List<string> FindChangedSettings(NodeFolder other)
    {
        var settings = ReadValues().ToHashSet();
        try
        {
            settings.SymmetricExceptWith(other.ReadValues());
        }
        catch (UserErrorException)
        {
            // Ignore the damaged file, because this folder may be meant to repair it.
        }

        var names = settings.Select(setting => Regex.Replace(setting.Key, @":\d+$", ""));
        return [.. names.Distinct().Order(StringComparer.Ordinal)];
    }

    /// <summary>Names the node and its cluster, also if it was set up by hand, or if its settings are invalid.</summary>
    public string DescribeNode()
    {
        var variables = File.Exists(PathOf("environment")) ? File.ReadAllLines(PathOf("environment")) : [];
        var settings = variables.Select(line => line.Replace("__", ":", StringComparison.Ordinal).Split('=', 2))
            .Select(pair => KeyValuePair.Create(pair[0], pair.ElementAtOrDefault(1)))
            .Concat(ReadValues())
            .ToLookup(setting => setting.Key, setting => setting.Value, StringComparer.OrdinalIgnoreCase);
        var cluster = settings["Cluster:Name"].FirstOrDefault(new ClusterOptions().Name);
        return $"{settings["Node:Name"].FirstOrDefault("a node")} of the cluster '{cluster}'{(Exists ? "" : ", set up without a folder")}";
    }

    /// <summary>Returns null if the node has no certificate that can be read.</summary>
    public X509Certificate2? ReadCertificate() => CertificateFile.Read(PathOf(FileNames.Certificate));

    /// <summary>Refuses settings and files with which the node would not start.</summary>
    public void Validate() => Explain(Root, () =>
    {
        if (Settings.Access.KeysFile is { } keys)
        {
            KeysFile.Parse(keys, File.ReadAllBytes(keys), Settings.Access.Keys);
        }

        LoggingSettings.Check(Load(File.ReadAllText(SettingsFile)).Build());
        BackupEncryption.ReadKey(Settings.Backups);
        if (Settings.Lease is { Redis.Count: > 0, Authority: { } authority } && File.Exists(PathOf(authority)))
        {
            CertificateAuthority.Load(PathOf(authority));
        }

        if (Settings.Backups.S3SecretFile is { } secret)
        {
            SecretFile.Read("Backups:S3SecretFile", secret);
        }

        return new NodeCredentials(Settings.Tls, Settings.Cluster);
    });

    /// <summary>Gives a command of the server this node's settings, wherever the command runs.</summary>
    public Invocation Configure(Invocation invocation, string? dataDirectory = null)
    {
        var overrides = AbsolutePaths();
        overrides["Node:DataDirectory"] = dataDirectory ?? Settings.Node.DataDirectory;
        return invocation with { SettingsFile = SettingsFile, Overrides = overrides };
    }

    private static IConfigurationBuilder Load(string json) =>
        new ConfigurationBuilder().AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(json)));

    private static T Explain<T>(string source, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is StartupException or FormatException or JsonException or FileNotFoundException)
        {
            throw new UserErrorException($"{source} cannot be used, so nothing was changed:\n{e.Message}");
        }
    }

    private static string HeaderOf(string json)
    {
        var checksum = KeyEntries.HashOf(json.ReplaceLineEndings("\n"))[..8];
        return $"// Change settings in {FileNames.Description}, and run 'restreplicas cluster renew'. Checksum: {checksum}";
    }

    private static bool IsPath(string key) =>
        key.StartsWith("Tls:", StringComparison.OrdinalIgnoreCase)
        || key.EndsWith("File", StringComparison.OrdinalIgnoreCase)
        || key.Equals("Node:DataDirectory", StringComparison.OrdinalIgnoreCase);

    private static void RefuseForeignPaths(IConfiguration configuration, NodePaths paths)
    {
        string[] otherPaths = ["Backups:To", "Lease:Authority"];
        foreach (var (key, value) in configuration.AsEnumerable())
        {
            var isPath = IsPath(key) || otherPaths.Contains(key, StringComparer.OrdinalIgnoreCase);
            if (isPath && value is not null && paths.IsForeign(value))
            {
                throw new StartupException(
                    $"{key} '{value}' {NodePaths.ForeignReason} In {FileNames.Description}, write the path as the nodes see it.");
            }
        }
    }

    private IEnumerable<KeyValuePair<string, string?>> ReadValues() =>
        Explain(SettingsFile, () => Load(File.ReadAllText(SettingsFile)).Build()).AsEnumerable().Where(pair => pair.Value is not null);

    private Dictionary<string, string?> AbsolutePaths() => ReadValues()
        .Where(setting => IsPath(setting.Key) && !string.IsNullOrEmpty(setting.Value))
        .ToDictionary(setting => setting.Key, string? (setting) => PathOf(setting.Value!), StringComparer.OrdinalIgnoreCase);
}
