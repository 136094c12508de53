using RestReplicas.CommandLine.Keys;
using RestReplicas.Configuration;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.ClusterFolders;

/// <summary>Changes the keys of a cluster's folder, with their copies for all nodes.</summary>
internal sealed class FolderKeysEditor : KeysEditor
{
    private readonly ClusterFolder _folder;
    private readonly IDisposable _lock;

    public FolderKeysEditor(ClusterFolder folder)
        : base(folder.PathOf(FileNames.Keys))
    {
        _folder = File.Exists(FilePath) ? folder : throw new UserErrorException($"There is no file '{FilePath}'.");
        _lock = folder.Lock();
    }

    public override string DeliveryAdvice => ClusterFolder.DeliveryAdvice;

    public override bool RevokesOldestKey => false;

    public override string RevokePreviousCommand(string program, string name) => $"restreplicas key revoke {name} --previous";

    public override void Save()
    {
        var keys = Read();
        var content = KeyEntries.ToText(Entries);
        RefuseLockout(keys, FileNames.AdminKey, ["monitor", "admin"]);
        RefuseLockout(keys, FileNames.MonitorKey, ["monitor"]);
        _folder.ValidateRevision();

        // Write the cluster's own file last, so that an interrupted command can be repeated.
        foreach (var node in _folder.NodeFolders.Where(node => Directory.Exists(node.Root)))
        {
            AtomicFile.Copy(_folder.PathOf(FileNames.MonitorKey), node.PathOf(FileNames.MonitorKey));
            WriteRecord(node.PathOf(FileNames.RevokedKeys));
            AtomicFile.Write(node.PathOf(FileNames.Keys), content);
        }

        _folder.Monitoring?.CopyKey();
        _folder.RaiseRevision();
        WriteRecord(Revoked.FilePath);
        AtomicFile.Write(FilePath, content);
    }

    public override void Dispose()
    {
        _lock.Dispose();
        base.Dispose();
    }

    private void WriteRecord(string path)
    {
        if (Revoked.Text is { Length: > 0 } text)
        {
            AtomicFile.Write(path, text);
        }
    }

    /// <summary>Refuses to remove a key or a scope that the folder's own commands need.</summary>
    private void RefuseLockout(IReadOnlyDictionary<string, KeyOptions> keys, string keyFile, string[] scopes)
    {
        var path = _folder.PathOf(keyFile);
        var hash = KeyEntries.HashOf(File.Exists(path) ? File.ReadAllText(path).Trim() : "");
        var entry = keys.Values.FirstOrDefault(key => key.Hashes().Contains(hash));
        var wasValid = File.ReadAllText(FilePath).Contains(hash, StringComparison.OrdinalIgnoreCase);
        if (wasValid && scopes.Except(KeyOptions.Split(entry?.Scopes)).Any())
        {
            throw new UserErrorException(
                $"The commands need the key in {keyFile}, with the scopes {string.Join(',', scopes)}. Nothing was changed. "
                + $"First create another such key, deploy it, and put the new key in {keyFile}.");
        }
    }
}
