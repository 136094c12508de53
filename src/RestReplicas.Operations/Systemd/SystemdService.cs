using RestReplicas.Configuration.Loading;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Systemd;

/// <summary>The service on this machine: <c>compose/restreplicas.service</c>, and a drop-in with what differs between nodes.</summary>
internal static class SystemdService
{
    /// <summary>The name of the service, and of its user and group.</summary>
    public const string Name = "restreplicas";

    public const string SettingsDirectory = "/etc/restreplicas";
    public const string DataDirectory = "/var/lib/restreplicas";

    private const string UnitFile = "/etc/systemd/system/restreplicas.service";
    private const string DropInFile = $"{UnitFile}.d/node.conf";

    /// <summary>The user's number. Machines that share a backup directory know its owner only by number.</summary>
    private const string UserId = "1654";

    /// <summary>The folders that <c>ProtectHome</c> and <c>PrivateTmp</c> hide from the service.</summary>
    private static readonly string[] HiddenFolders = ["/home", "/root", "/run/user", "/tmp", "/var/tmp"];

    /// <summary>The folders that <c>ProtectSystem</c> makes read-only.</summary>
    private static readonly string[] ReadOnlyFolders = ["/usr", "/boot", "/efi", "/etc"];

    public static NodeFolder Folder => new(SettingsDirectory);

    /// <summary>Whether <c>service install</c> has run here. Every user can find that out.</summary>
    public static bool IsInstalled => File.Exists(DropInFile);

    public static bool HasUnit => File.Exists(UnitFile);

    public static bool IsRunning => SystemCommand.Succeeds("systemctl", "is-active", "--quiet", Name);

    public static bool HasData => File.Exists(Path.Combine(DataDirectory, "current"));

    public static bool IsInstalledFor(Settings node) => IsInstalled && File.ReadLines(DropInFile).Contains(DescriptionOf(node));

    /// <summary>Whether the service was installed with this directory.</summary>
    public static bool IsInstalledWith(BackupDirectory backups) => IsInstalled && File.ReadLines(DropInFile).Contains(LineOf(backups));

    /// <summary>Whether the service can read a file, as far as its user and the unchanged unit decide.</summary>
    public static bool CanRead(string file) =>
        !Hides(file)
        && !Hides(SystemCommand.Read("realpath", file))
        && SystemCommand.Succeeds("runuser", "-u", Name, "--", "test", "-r", file);

    public static string ReadInvocation() => SystemCommand.Read("systemctl", "show", "--property=InvocationID", "--value", Name);

    public static bool Hides(string path) => HiddenFolders.Any(hidden => IsWithin(path, hidden));

    public static bool IsWithin(string path, string folder) => $"{path}/".StartsWith($"{folder.TrimEnd('/')}/", StringComparison.Ordinal);

    public static void Control(string verb) => SystemCommand.Run("systemctl", verb, Name);

    /// <summary>Connects to the installed node.</summary>
    /// <param name="credentials">The folder with the key for monitoring and the authority; null for the installed folder.</param>
    public static ClusterApi OpenApi(NodeFolder? credentials = null) =>
        new([new Uri(Folder.Settings.Node.PublicUrl)], ClusterCredentials.Of(credentials ?? Folder));

    public static void CreateUser()
    {
        if (!Exists("group", Name))
        {
            string[] number = Exists("group", UserId) ? [] : ["--gid", UserId];
            SystemCommand.Run(["groupadd", "--system", .. number, Name]);
        }

        if (!Exists("passwd", Name))
        {
            string[] number = Exists("passwd", UserId) ? [] : ["--uid", UserId];
            SystemCommand.Run(["useradd", "--system", .. number, "--gid", Name, "--shell", "/usr/sbin/nologin", Name]);
        }

        static bool Exists(string database, string key) => SystemCommand.Succeeds("getent", database, key);
    }

    /// <summary>Creates a directory that only the service's user can enter, or makes an existing one so.</summary>
    public static void CreateOwnDirectory(string path) => SystemCommand.Run("install", "-d", "-o", Name, "-g", Name, "-m", "700", path);

    public static void WriteUnit(Settings node, BackupDirectory? backups)
    {
        using var unit = new StreamReader(typeof(SystemdService).Assembly.GetManifestResourceStream("restreplicas.service")!);
        var backupsLine = backups is null ? "" : LineOf(backups);
        var dropIn = $"""
            # 'restreplicas service install' writes this file. 'systemctl edit restreplicas' makes one for your own changes.
            [Unit]
            {DescriptionOf(node)}
            After=remote-fs.target

            [Service]
            {backupsLine}
            {CapabilitiesOf(node)}
            """;
        SystemCommand.Run("install", "-d", Path.GetDirectoryName(DropInFile)!);
        AtomicFile.Write(DropInFile, dropIn.TrimEnd() + "\n", MakePublic);
        AtomicFile.Write(UnitFile, unit.ReadToEnd(), MakePublic);
        SystemCommand.Run("systemctl", "daemon-reload");

        static void MakePublic(string file) => SystemCommand.Run("chmod", "644", file);
    }

    /// <summary>
    /// Names the directory in the drop-in, if possible only in a comment. systemd resolves <c>ReadWritePaths</c> before each start, and
    /// its "-" excuses only a missing path, so a stale mount would keep the node from starting.
    /// </summary>
    internal static string LineOf(BackupDirectory backups) =>
        ReadOnlyFolders.Any(folder => IsWithin(backups.Root, folder)) ? AccessTo(backups) : $"# Backups go to {Quote(backups.Root)}.";

    private static string AccessTo(BackupDirectory backups) => $"ReadWritePaths={Quote($"-{backups.Root}")}";

    private static string CapabilitiesOf(Settings node) => node.Node.PublicListener.Addresses.Any(address => address.Port < 1024)
        ? "CapabilityBoundingSet=CAP_NET_BIND_SERVICE\nAmbientCapabilities=CAP_NET_BIND_SERVICE"
        : "";

    private static string DescriptionOf(Settings node) => $"Description=RestReplicas, node {node.Node.Name} of {node.Cluster.Name}";

    private static string Quote(string value) =>
        $"\"{new StringBuilder(value).Replace(@"\", @"\\").Replace("\"", "\\\"").Replace("%", "%%")}\"";
}
