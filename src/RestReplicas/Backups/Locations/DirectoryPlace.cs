namespace RestReplicas.Backups.Locations;

/// <summary>Where a directory's files are stored.</summary>
internal enum DirectoryPlace
{
    /// <summary>The directory is missing, or cannot be read.</summary>
    Missing,
    ThisMachine,
    Network,
    Unknown,
}

internal static class DirectoryPlaces
{
    /// <summary>The beginnings of the names of file systems that pass files on to a program or a host, or that machines share.</summary>
    private static readonly string[] Opaque = ["fuse", "virtiofs", "9p", "v9fs", "vboxsf", "gfs", "ocfs", "gpfs", "lustre"];

    /// <summary>The ports of NFS and SMB. With 0, the client asks the server for its port.</summary>
    private static readonly string[] ServerPorts = ["0", "2049", "445", "139"];

    /// <summary>May wait for ever for a network disk.</summary>
    public static DirectoryPlace Of(string directory)
    {
        try
        {
            new DirectoryTree(directory).CheckDirectory();
            var path = Path.GetFullPath(directory);
            if (path.StartsWith(@"\\", StringComparison.Ordinal))
            {
                return DirectoryPlace.Network;
            }

            var drive = new DriveInfo(path);
            return Of(path, drive.DriveFormat, drive.DriveType, Mounts.Read());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return DirectoryPlace.Missing;
        }
    }

    /// <param name="mounts">The lines of <see cref="Mounts.Read"/>.</param>
    internal static DirectoryPlace Of(string path, string format, DriveType type, IEnumerable<string> mounts)
    {
        if (Opaque.Any(start => format.StartsWith(start, StringComparison.Ordinal)))
        {
            return DirectoryPlace.Unknown;
        }

        return type switch
        {
            DriveType.Network when !mounts.Any(mount => IsOwnShare(mount, path)) => DirectoryPlace.Network,
            DriveType.Unknown or DriveType.NoRootDirectory => DirectoryPlace.Unknown,
            _ => DirectoryPlace.ThisMachine,
        };
    }

    /// <summary>Whether a machine has mounted its own network share, as it may to have the same path as the other nodes.</summary>
    private static bool IsOwnShare(string mount, string path)
    {
        if (mount.Split(' ') is not [_, var target, _, var options, ..] || !$"{path}/".StartsWith($"{target}/", StringComparison.Ordinal))
        {
            return false;
        }

        var values = options.Split(',').Select(option => option.Split('=', 2)).ToLookup(option => option[0], option => option[^1]);
        var isLocal = values["addr"].Intersect([.. values["clientaddr"], "127.0.0.1", "::1"]).Any();

        // A local port of its own is a tunnel to another machine, as Amazon EFS has it.
        return isLocal && !values["port"].Except(ServerPorts).Any();
    }
}
