using System.Collections.ObjectModel;
using RestReplicas.Common;
using RestReplicas.Documents.Locks;
using RestReplicas.Model.Json;
using RestReplicas.Scheduling;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.Patches;

/// <summary>A write that patches documents which it names: one document, or some of a batch.</summary>
public abstract class PatchingWrite(IReadOnlyList<TargetedPatch> patches, DocumentPatcher patcher) : ComputedWrite
{
    private IReadOnlyDictionary<DocumentName, StoredDocument>? _logged;

    public sealed override IReadOnlyList<DocumentName> Locks =>
    [
        .. Patches.Select(DocumentName.Of)
            .OrderBy(name => name.Collection, StringComparer.Ordinal)
            .ThenBy(name => name.Id, StringComparer.Ordinal),
    ];

    /// <inheritdoc cref="TargetedPatch.FilterBytes"/>
    public int FilterBytes { get; } = (int)patches.Sum(patch => patch.FilterBytes);

    protected DocumentPatcher Patcher => patcher;

    /// <summary>The changes of the patches whose targets are known, without their bodies.</summary>
    internal IReadOnlyList<Change.Put> Patches =>
        [.. patches.Select(patch => patch.Target).Where(target => target.Id != TargetedPatch.UnknownId)];

    /// <inheritdoc cref="TargetedPatch.CanFollowQueued"/>
    internal bool CanFollowQueued => patches.All(patch => patch.CanFollowQueued);

    public sealed override ValueTask<Computation> Compute(ClientId client, Deadline deadline) =>
        ComputeAfter(client, deadline, ReadOnlyDictionary<DocumentName, QueuedPut>.Empty);

    /// <summary>
    /// Returns a document as the entry of this write left it; null if neither the state nor the log has that version. A client that
    /// repeats an increment needs its own number, although others have counted on.
    /// </summary>
    public StoredDocument? ReadWritten(DocumentName name, Position at)
    {
        if (patcher.Read(name, at) is { } unchanged)
        {
            return unchanged;
        }

        _logged ??= patcher.ReadLogged(at);
        return _logged.GetValueOrDefault(name);
    }

    /// <summary>Computes the changes from the documents as queued puts will leave them, and the others as they are now.</summary>
    /// <exception cref="WorkBudgetException">The patches take too much work.</exception>
    internal ValueTask<Computation> ComputeAfter(ClientId client, Deadline deadline, IReadOnlyDictionary<DocumentName, QueuedPut> bases) =>
        patcher.Compute(client, deadline, work => Compute(bases, work));

    /// <summary>Adopts the targets that the last computation has found. No locks may be held.</summary>
    internal void ChangeLocks()
    {
        foreach (var patch in patches)
        {
            patch.ChangeTarget();
        }
    }

    /// <exception cref="WorkBudgetException">The patches take more than this work.</exception>
    private protected abstract Computation Compute(IReadOnlyDictionary<DocumentName, QueuedPut> bases, WorkBudget work);
}
