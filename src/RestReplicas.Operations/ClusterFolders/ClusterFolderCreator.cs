using RestReplicas.CommandLine.Keys;
using RestReplicas.Operations.Common;
using RestReplicas.Storage.Files;

namespace RestReplicas.Operations.ClusterFolders;

/// <summary>Creates a cluster's folder with new secrets. The folder gets its name only when it is complete.</summary>
internal static class ClusterFolderCreator
{
    public static void RefuseExisting(string root)
    {
        if (File.Exists(Path.Combine(root, FileNames.Description)))
        {
            throw new UserErrorException(
                $"{root} has a cluster already, whose secrets are never overwritten. Nothing was changed. "
                + "Change that cluster with 'cluster add' or 'cluster renew' there, or name another folder with --output.");
        }

        var hasFiles = Directory.Exists(root) && Directory.EnumerateFileSystemEntries(root).Any();
        if (hasFiles || File.Exists(root) || root == Environment.CurrentDirectory || new DirectoryInfo(root).LinkTarget is not null)
        {
            throw new UserErrorException($"{root} exists already. Name a new folder with --output. Nothing was changed.");
        }
    }

    public static void Create(string root, ClusterDescription description, string? s3Secret)
    {
        description.Validate();
        var unfinished = Path.Combine(Path.GetDirectoryName(root)!, $".{Path.GetFileName(root)}.unfinished");
        DataFolders.Create(unfinished, isPrivate: true);
        using (FolderLock.Acquire(unfinished))
        {
            var content = Path.Combine(unfinished, "content");
            if (Directory.Exists(content))
            {
                Directory.Delete(content, recursive: true); // of an interrupted run
            }

            DataFolders.Create(content, isPrivate: true);
            Fill(new ClusterFolder(content, description), s3Secret);
            if (Directory.Exists(root))
            {
                Directory.Delete(root, recursive: false);
            }

            Renames.MoveDirectory(content, root);
            FileCalls.SyncParentOf(root);
        }

        Directory.Delete(unfinished, recursive: true);
    }

    private static void Fill(ClusterFolder folder, string? s3Secret)
    {
        var authority = CertificateIssuer.CreateAuthority();
        var keys = new JsonObject();
        Write(FileNames.Authority, authority.Certificate);
        Write(FileNames.AuthorityKey, authority.Key);
        Write(FileNames.Secret, RandomNumberGenerator.GetHexString(64, lowercase: true));
        Write(FileNames.BackupKey, RandomNumberGenerator.GetHexString(64, lowercase: true));
        Write(FileNames.AdminKey, KeyEntries.Add(keys, "admin", "read,write,monitor,admin"));
        Write(FileNames.MonitorKey, KeyEntries.Add(keys, "monitor", "monitor"));
        Write(FileNames.Keys, keys.ToJsonString(KeyEntries.Readable));
        if (s3Secret is not null)
        {
            Write(FileNames.S3Secret, s3Secret);
        }

        folder.Save();
        folder.GrantFirstStart();

        void Write(string file, string text) => AtomicFile.Write(folder.PathOf(file), text.TrimEnd() + "\n");
    }
}
