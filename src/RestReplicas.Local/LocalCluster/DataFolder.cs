using System.Security.Cryptography;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;

namespace RestReplicas.Local.LocalCluster;

/// <summary>
/// The folders of all clusters, each with a directory and a log file for each replica. A locked file prevents two programs from using a
/// folder at the same time. That file also holds the number of replicas, because an existing cluster keeps its voters, whatever the options
/// say.
/// </summary>
internal sealed class DataFolder : IDisposable
{
    private readonly List<FileStream> _locks = [];

    public static DataFolder Open(StartOptions options)
    {
        try
        {
            var folder = new DataFolder();
            CreateIgnoredByGit(options.Data);
            foreach (var cluster in options.Plans)
            {
                Directory.CreateDirectory(cluster.Data);
                folder._locks.Add(Lock(cluster.Data));
                Prepare(cluster, options.Fresh, folder._locks[^1]);
            }

            return folder;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new UserErrorException($"Cannot use {options.Data} for data: {error.Message.TrimEnd('.')}.");
        }
    }

    public void Dispose() => _locks.ForEach(@lock => @lock.Dispose());

    /// <summary>The folder often lies in a user's project. An existing folder stays as it is: it may have the user's files.</summary>
    private static void CreateIgnoredByGit(string data)
    {
        if (!Directory.Exists(data))
        {
            Directory.CreateDirectory(data);
            File.WriteAllText(Path.Combine(data, ".gitignore"), "*\n");
        }
    }

    private static FileStream Lock(string data)
    {
        var file = Path.Combine(data, "replicas");
        try
        {
            return new(file, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException) when (File.Exists(file))
        {
            throw new UserErrorException(
                $"{data} is in use by another local cluster; choose another folder with --data, and other ports with --port.");
        }
    }

    private static void Prepare(ClusterPlan cluster, bool fresh, FileStream @lock)
    {
        if (fresh)
        {
            Clear(cluster.Data);
        }

        // One digit: see CommandLine.MaxReplicas.
        var count = @lock.ReadByte() - '0';
        var exists = cluster.Members.Any(m => Directory.Exists(m.Directory));
        if (count > 0 && count != cluster.Replicas && exists)
        {
            throw new UserErrorException(
                $"{cluster.Data} holds a cluster of {count}: "
                + $"use --replicas {count}, or --fresh to remove it, or another folder with --data.");
        }

        if (!File.Exists(cluster.SecretFile))
        {
            AtomicFile.Write(cluster.SecretFile, RandomNumberGenerator.GetHexString(64, lowercase: true) + "\n");
        }

        @lock.Position = 0;
        @lock.WriteByte((byte)('0' + cluster.Replicas));
        @lock.Flush();
    }

    /// <summary>Deletes only replicas' directories, known by name and lock file: the folder may contain files of the user.</summary>
    private static void Clear(string data)
    {
        for (var i = 1; i <= StartOptions.MaxReplicas; i++)
        {
            var directory = Path.Combine(data, $"n{i}");
            if (File.Exists(Path.Combine(directory, "lock")))
            {
                Directory.Delete(directory, recursive: true);
            }
        }
    }
}
