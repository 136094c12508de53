using RestReplicas.Api.Access;
using RestReplicas.CommandLine;
using RestReplicas.Configuration;
using RestReplicas.Local.Common;

namespace RestReplicas.Local.ClusterFolders;

/// <summary>Changes one keys file, or the keys of a cluster's folder with their copies for all nodes.</summary>
internal sealed class KeysEditor : IDisposable
{
    private readonly string _file;
    private readonly ClusterFolder? _folder;
    private readonly IDisposable? _lock;

    /// <param name="file">The keys file; null for the cluster's folder.</param>
    public KeysEditor(string? file)
    {
        _folder = file is null ? ClusterFolder.Current : null;
        _file = file ?? _folder?.PathOf(FileNames.Keys)
            ?? throw new UserErrorException("Run this in a cluster's folder, or name the keys file with --file.");
        _lock = _folder?.Lock();
        Entries = File.Exists(_file) ? KeyCommand.Parse(_file) : throw new UserErrorException($"There is no file '{_file}'.");
    }

    public JsonObject Entries { get; }

    public string DeliveryAdvice => _folder?.DeliveryAdvice() ?? $"Copy {_file} to all nodes, which read it within a second.";

    private string Content => Entries.ToJsonString(KeyCommand.Readable) + "\n";

    public IReadOnlyDictionary<string, KeyOptions> Read() =>
        KeysFile.Parse(_file, Encoding.UTF8.GetBytes(Content), new Dictionary<string, KeyOptions>());

    public void Save()
    {
        var keys = Read();
        if (_folder is null)
        {
            File.WriteAllText(_file, Content); // in place, which keeps its owner and a container's mount
            return;
        }

        RefuseLockout(keys, FileNames.AdminKey, ["monitor", "admin"]);
        RefuseLockout(keys, FileNames.MonitorKey, ["monitor"]);
        _folder.MarkUndelivered();

        // The cluster's own file is last, so that an interrupted command can be repeated.
        foreach (var node in _folder.NodeFolders.Where(node => Directory.Exists(node.Root)))
        {
            AtomicFile.Copy(_folder.PathOf(FileNames.MonitorKey), node.PathOf(FileNames.MonitorKey));
            AtomicFile.Write(node.PathOf(FileNames.Keys), Content);
        }

        AtomicFile.Write(_file, Content);
    }

    public void Dispose() => _lock?.Dispose();

    /// <summary>Refuses to take a key, or its scopes, from the folder's own commands.</summary>
    private void RefuseLockout(IReadOnlyDictionary<string, KeyOptions> keys, string keyFile, string[] scopes)
    {
        var path = _folder!.PathOf(keyFile);
        var hash = KeyCommand.HashOf(File.Exists(path) ? File.ReadAllText(path).Trim() : "");
        var entry = keys.Values.FirstOrDefault(key => key.Hash == hash || key.PreviousHash == hash);
        var wasValid = File.ReadAllText(_file).Contains(hash, StringComparison.Ordinal);
        if (wasValid && scopes.Except(KeyOptions.Split(entry?.Scopes)).Any())
        {
            throw new UserErrorException(
                $"The commands need the key in {keyFile}, with the scopes {string.Join(',', scopes)}. Nothing was changed. "
                + $"First create another such key, deliver the folders, and put the new key in {keyFile}.");
        }
    }
}
