using RestReplicas.Common;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Documents.Locks;

/// <summary>One request's place among the queued patches of its documents (PROTOCOL.md, The life of a write).</summary>
/// <param name="patches">The changes of its patches, without their bodies.</param>
internal sealed class PatchChains(IReadOnlyList<Change.Put> patches)
{
    /// <summary>The chains that earlier tries were part of. These tries were stale, so all later puts of those chains are, too.</summary>
    private readonly HashSet<object> _tried = [];
    private readonly Dictionary<DocumentName, QueuedPut> _bases = [];

    /// <summary>The queued puts from which the current try is computed. The other documents are read as they are committed.</summary>
    public IReadOnlyDictionary<DocumentName, QueuedPut> Bases => _bases;

    /// <summary>Begins a try: follows each document's last queued put, or waits for it. Returns false if the time is over first.</summary>
    public async ValueTask<bool> Join(DocumentLock held, Deadline deadline, CancellationToken cancelled)
    {
        _bases.Clear();
        foreach (var patch in patches)
        {
            var name = DocumentName.Of(patch);
            if (held.EntryOf(name).LastQueued is not { HasResult: false } last)
            {
                continue;
            }

            if (last.CanPrecede(patch) && !_tried.Contains(last.Chain))
            {
                _bases[name] = last;
            }
            else if (!await last.WaitForResult(deadline, cancelled))
            {
                return false;
            }
        }

        _tried.UnionWith(_bases.Values.Select(basis => basis.Chain));
        return true;
    }

    /// <summary>Returns the queued writes from which changes were computed, by the changes' numbers; null if there are none.</summary>
    public Dictionary<int, PendingWrite>? FindEarlier(IReadOnlyList<Change> changes) => _bases.Count == 0
        ? null
        : changes.Index()
            .Where(change => _bases.ContainsKey(DocumentName.Of(change.Item)))
            .ToDictionary(change => change.Index, change => _bases[DocumentName.Of(change.Item)].Write);

    /// <summary>Leaves the patched documents of a queued write to the next patches, unless the write is a refusal.</summary>
    public void Extend(DocumentLock held, IReadOnlyList<Change> changes, PendingWrite write)
    {
        if (changes[^1] is Change.Invalid or Change.Check { Refusal: not null })
        {
            return;
        }

        foreach (var put in changes.OfType<Change.Put>().Where(put => put.Condition is Condition.Unchanged))
        {
            var name = DocumentName.Of(put);
            var chain = _bases.GetValueOrDefault(name)?.Chain ?? new object();
            _tried.Add(chain);
            held.EntryOf(name).LastQueued = new QueuedPut(put, write, chain);
        }
    }
}
