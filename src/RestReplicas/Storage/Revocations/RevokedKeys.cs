using System.Collections.Immutable;
using RestReplicas.Common.Credentials;
using RestReplicas.Storage.Files;

namespace RestReplicas.Storage.Revocations;

/// <summary>
/// The hashes of all revoked API keys that a node has heard of, from any source (PROTOCOL.md, Revoked keys). They are also in a file of
/// the data directory, which outlasts a damaged database. Can be used from any thread.
/// </summary>
public sealed class RevokedKeys
{
    private const string FileName = "revoked-keys";

    /// <summary>The file that exists from a start without data until the node has caught up.</summary>
    private const string IncompleteMark = "catching-up";

    private readonly Lock _adding = new();
    private readonly string _root;
    private volatile ImmutableHashSet<string> _all;
    private volatile ImmutableHashSet<string> _stored = [];
    private volatile bool _mayBeIncomplete;
    private int _saved;

    internal RevokedKeys(string dataDirectory)
    {
        _root = dataDirectory;
        _all = [.. RevocationList.Read(Path.Combine(_root, FileName)).Hashes];
        _saved = _all.Count;
        _mayBeIncomplete = File.Exists(MarkFile);
    }

    /// <summary>Called with all hashes when there are more. The thread that added them waits, and it may be the writer's.</summary>
    public Action<IReadOnlySet<string>>? Grown { get; set; }

    public IReadOnlySet<string> All => _all;

    /// <summary>The hashes in the replicated state.</summary>
    public IReadOnlySet<string> Stored => _stored;

    /// <summary>The hashes that are not in the replicated state.</summary>
    public IReadOnlySet<string> Unstored => _all.Count == _stored.Count ? [] : _all.Except(_stored);

    /// <summary>Whether the node began without data, and has never caught up. Its state may then lack any write or revocation.</summary>
    public bool MayBeIncomplete => _mayBeIncomplete;

    private string MarkFile => Path.Combine(_root, IncompleteMark);

    public void Add(IEnumerable<string> hashes)
    {
        lock (_adding)
        {
            var all = _all.Union(hashes);
            if (all.Count > _all.Count)
            {
                Grown?.Invoke(all);
                _all = all;
            }
        }
    }

    /// <summary>Must be called before readers see the state with these hashes.</summary>
    internal void SetStored(ImmutableHashSet<string> stored)
    {
        if (stored != _stored)
        {
            Add(stored);
            _stored = stored;
        }
    }

    /// <summary>Writes the file if there are new hashes. Only one thread may call this.</summary>
    internal void Save()
    {
        var all = _all;
        if (all.Count > _saved)
        {
            DurableFile.Replace(Path.Combine(_root, FileName), Encoding.ASCII.GetBytes(RevocationList.ToText(all)));
            _saved = all.Count;
        }
    }

    /// <summary>Must be called before an empty database gets its first entry or snapshot.</summary>
    internal void MarkIncomplete()
    {
        if (!_mayBeIncomplete)
        {
            _mayBeIncomplete = true;
            DurableFile.Replace(MarkFile, []);
        }
    }

    internal void MarkComplete()
    {
        File.Delete(MarkFile);
        _mayBeIncomplete = false;
    }
}
