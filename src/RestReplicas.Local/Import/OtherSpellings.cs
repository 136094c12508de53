using RestReplicas.Client;
using RestReplicas.Documents;
using RestReplicas.Local.Common;
using RestReplicas.Local.Import.Input;
using RestReplicas.Local.Import.Sending;

namespace RestReplicas.Local.Import;

/// <summary>Finds the records that the target has only under the other spelling of their id: escaped, or as it is given.</summary>
/// <param name="inputIds">The ids of the input so far. A document with such an id is another record.</param>
internal sealed class OtherSpellings(ReplicaStore store, InputOptions options, RepeatedIds inputIds, CancellationToken stop)
{
    private readonly NoteCounter _notes = new();
    private bool _canRead = true;

    public IEnumerable<string> Notes => _notes.Summarize("ids were stored in another spelling before");

    /// <summary>Returns the documents to send.</summary>
    /// <exception cref="UserErrorException">The user has added <c>--keep-ids</c> to an earlier command.</exception>
    public async ValueTask<List<Outgoing>> Resolve(List<Outgoing> batch)
    {
        var found = await FindStored(batch.Where(document => OtherId(document) is not null), document => OtherId(document)!);
        found.RemoveWhere(document => inputIds.Contains(document.Collection, OtherId(document)!));
        found.ExceptWith(await FindStored(found, document => document.Id));
        return batch.ConvertAll(document => found.Contains(document) ? Resolve(document) : document);
    }

    private Outgoing Resolve(Outgoing document)
    {
        var other = OtherId(document)!;
        var example = $"{document.Collection} has {document.Id} as {other}";
        if (options is { KeepIds: true, Id: not null })
        {
            throw new UserErrorException(
                $"{example}, from an import without --keep-ids. The record of line {document.Line} would be there twice, so it was not "
                + "written. Leave --keep-ids out, or first delete the documents with escaped ids.");
        }

        // Earlier releases escaped the extended ids of an export, too, and a repeated command must reach the same documents.
        if (!options.KeepIds && document.Id == document.GivenId)
        {
            _notes.Add(example, "They keep that spelling. If they are other documents, pass --keep-ids.");
            return document with { Id = other };
        }

        _notes.Add(example, "Both documents exist now. Pass --keep-ids either to all imports of these records, or to none.");
        return document;
    }

    /// <summary>Returns null if no import can have stored the document under another id.</summary>
    private string? OtherId(Outgoing document)
    {
        if (document.GivenId is not { } given || !(options.KeepIds || ExtendedIds.Include(given)))
        {
            return null;
        }

        var other = document.Id == given ? DocumentId.Escape(given) : given;
        return other != document.Id && DocumentId.IsValid(other) ? other : null;
    }

    private async Task<HashSet<Outgoing>> FindStored(IEnumerable<Outgoing> documents, Func<Outgoing, string> idOf)
    {
        var found = new HashSet<Outgoing>();
        try
        {
            foreach (var group in _canRead ? documents.GroupBy(document => document.Collection) : [])
            {
                var collection = store.Collection<ReadOnlyMemory<byte>>(group.Key);
                var stored = await collection.GetManyAsync(group.Select(idOf), ReadConsistency.Linearizable, stop);
                found.UnionWith(group.IntersectBy(stored.Select(document => document.Id), idOf));
            }
        }
        catch (ReplicaStoreException refusal) when ((int?)refusal.StatusCode is 400 or 403 or 405)
        {
            // The key may only write, or the nodes take no queries in JSON. A first import needs neither.
            _canRead = false;
        }

        return found;
    }
}
