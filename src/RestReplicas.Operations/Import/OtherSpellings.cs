using System.Buffers;
using RestReplicas.Client;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import.Input;
using RestReplicas.Operations.Import.Sending;

namespace RestReplicas.Operations.Import;

/// <summary>
/// Finds the records that the target has only under the other spelling of their id: escaped or converted, or as it is given.
/// </summary>
/// <param name="inputIds">A document with one of these ids is another record.</param>
internal sealed class OtherSpellings(ReplicaStore store, InputOptions options, InputIds inputIds, CancellationToken stop)
{
    private const int CheckedTogether = 1000;

    private static readonly SearchValues<char> ExtendedCharacters = SearchValues.Create("@:|+='");

    private readonly NoteCounter _changed = new();
    private readonly NoteCounter _doubles = new();
    private bool _canRead = true;

    public IEnumerable<string> Notes =>
        [.. _changed.Summarize("ids were stored in another spelling before"), .. _doubles.Summarize("ids now exist in two spellings")];

    /// <summary>Whether a record that is stored under its other spelling stops the import, so that all must be checked first.</summary>
    public bool IsStrict => options is { KeepIds: true, Id: not null };

    /// <summary>Checks all records of a <see cref="IsStrict">strict</see> import, before it writes any.</summary>
    /// <exception cref="UserErrorException">The user has added <c>--keep-ids</c> to an earlier command.</exception>
    public async Task RefuseDoubles(IEnumerable<Outgoing> documents)
    {
        foreach (var batch in documents.Where(document => OtherId(document) is not null).Chunk(CheckedTogether))
        {
            if ((await FindUnderOtherId(batch)).MinBy(document => document.Line) is { } first)
            {
                throw new UserErrorException(
                    $"{Describe(first)}, from an import without --keep-ids. The record of line {first.Line} would be there twice, so "
                    + "nothing was written. Leave --keep-ids out, or first delete the documents of that import.");
            }
        }
    }

    /// <summary>Returns the documents to send.</summary>
    public async ValueTask<List<Outgoing>> Resolve(List<Outgoing> batch)
    {
        var found = IsStrict ? [] : await FindUnderOtherId(batch);
        return batch.ConvertAll(document => found.Contains(document) ? Resolve(document) : document);
    }

    private static bool IsExtended(string id) => id.AsSpan().ContainsAny(ExtendedCharacters);

    private async Task<HashSet<Outgoing>> FindUnderOtherId(IEnumerable<Outgoing> batch)
    {
        var found = await FindStored(batch.Where(document => OtherId(document) is not null), document => OtherId(document)!);
        found.ExceptWith(await FindStored(found, document => document.Id));
        found.RemoveWhere(IsOtherRecord);
        return found;
    }

    private string Describe(Outgoing document) => $"{document.Collection} has {document.Id} as {OtherId(document)}";

    /// <summary>Whether the other spelling belongs to another record of the input. The given id is the record's own.</summary>
    private bool IsOtherRecord(Outgoing document) =>
        OtherId(document) is { } other && other != document.GivenId && inputIds.Contains(document.Collection, other);

    private Outgoing Resolve(Outgoing document)
    {
        var other = OtherId(document)!;

        // Earlier releases escaped the extended ids of an export, too, and a repeated command must reach the same documents.
        if (!options.KeepIds && IsExtended(document.Id))
        {
            _changed.Add(Describe(document), "They keep that spelling. If they are other documents, pass --keep-ids.");
            return document with { Id = other };
        }

        if (!document.Body.IsEmpty)
        {
            var advice = options.KeepIds
                ? "If they are the same record, an import without --keep-ids has stored the second one, which you can delete."
                : "If they are the same record, pass --keep-ids either to all imports of it, or to none.";
            _doubles.Add($"{document.Collection} has both {document.Id} and {other}", advice);
        }

        return document;
    }

    /// <summary>Returns null if no import can have stored the document under another id.</summary>
    private string? OtherId(Outgoing document)
    {
        if (document.OtherId is not null)
        {
            return document.OtherId;
        }

        if (document.GivenId is not { } given || !(options.KeepIds || IsExtended(given)))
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
        catch (ReplicaStoreException refusal) when (refusal.StatusCode == HttpStatusCode.Forbidden)
        {
            // The key may only write, which is enough for a first import.
            _canRead = false;
        }

        return found;
    }
}
