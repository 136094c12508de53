using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents;

/// <summary>
/// Decides whether a write may name an id with characters that earlier releases refuse. Only the leader decides, and reads are never
/// refused: a lagging follower does not know the level, and clients take a refusal for "not found".
/// </summary>
public sealed class ExtendedIds(Node node, DocumentReader reader, DocumentOptions options)
{
    public const string Characters = "@:|+='";

    private static readonly SearchValues<char> Extended = SearchValues.Create(Characters);

    private bool HasLevel => node.Status.View.Level >= ClusterLevel.ExtendedIds;

    private string Refusal =>
        "An id with @ : | + = or ' needs "
        + (HasLevel ? "" : $"cluster level {ClusterLevel.ExtendedIds} (POST /cluster/level), and ")
        + "the setting Documents:ExtendedIds=true on all nodes, so nothing was written. "
        + "First upgrade the .NET and JavaScript clients and the restreplicas tool to a release after 1.0.2089: "
        + "earlier ones take such a document for missing, and may overwrite it.";

    public static bool Include(string id) => id.AsSpan().ContainsAny(Extended);

    /// <summary>Whether this node, as leader, creates a document with this valid id.</summary>
    public bool CanCreate(string id) => !Include(id) || (options.ExtendedIds && HasLevel);

    /// <summary>Returns null if the changes may be proposed. A bulk change names only ids that are or were stored.</summary>
    internal WriteResult? FindRefusal(IReadOnlyList<Change> changes, CommandKind kind)
    {
        if (kind == CommandKind.BulkChange)
        {
            return null;
        }

        for (var i = 0; i < changes.Count; i++)
        {
            if (!CanCreate(changes[i].Id) && FindRefusal(changes[i], i) is { } refusal)
            {
                return refusal;
            }
        }

        return null;
    }

    private WriteResult? FindRefusal(Change change, int number)
    {
        if (node.Status is not { Leads: true, Damage: null })
        {
            return new WriteResult.NotLeader();
        }

        try
        {
            return HasLevel && !Creates(change)
                ? null
                : new DocumentRefusal.OperationRefused(number, new DocumentRefusal.Unclear("id", Refusal));
        }
        catch (DamagedStateException e)
        {
            node.ReportDamage(e.Damage);
            return new WriteResult.NotLeader();
        }
    }

    private bool Creates(Change change) =>
        change is Change.Put or Change.Invalid && reader.Get(change.Collection, change.Id).Document is null;
}
