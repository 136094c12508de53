using RestReplicas.Client;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import;

/// <summary>Stops an import that would store records a second time, because an earlier import gave them other ids.</summary>
/// <param name="deletion">The command that empties the collection.</param>
internal sealed class EarlierImport(ReplicaCollection<ReadOnlyMemory<byte>> target, string deletion, CancellationToken stop)
{
    /// <summary>The number of records by which an earlier import without <c>--id</c> is recognized.</summary>
    private const int ComparedRecords = 50;

    private const int IdsPerRequest = 1000;

    /// <param name="documents">Reads the input from its beginning each time.</param>
    /// <exception cref="UserErrorException">The collection has, or may have, records of the input under other ids.</exception>
    public async Task Check(IEnumerable<(ImportInput Input, InputEntry.Document Document)> documents, ImportOptions options)
    {
        if (!documents.Any() || !await HasDocuments())
        {
            return;
        }

        if (options.Read.Id is not null)
        {
            await RefuseContentIds(documents.Select(each => each.Document));
        }

        if (!options.Append)
        {
            await AskAboutChangedIds(documents.Where(each => each.Input.Records.MayHaveHadOtherId(each.Document)));
        }
    }

    private async Task<bool> HasDocuments()
    {
        try
        {
            return await target.ListAsync($"limit=1", ReadConsistency.Linearizable, stop).AnyAsync(stop);
        }
        catch (ReplicaStoreException refusal) when (refusal.StatusCode == HttpStatusCode.Forbidden)
        {
            return false; // the key may only write, which is enough for a first import
        }
    }

    private async Task<HashSet<string>> FindStored(IEnumerable<string> ids) =>
        [.. (await target.GetManyAsync(ids, ReadConsistency.Linearizable, stop)).Select(document => document.Id)];

    private async Task RefuseContentIds(IEnumerable<InputEntry.Document> documents)
    {
        var ids = new ContentIds();
        var first = documents.Where(document => !document.Body.IsEmpty).Take(ComparedRecords);
        if (await FindStored(first.Select(document => ids.Next(document.Body))) is { Count: > 0 })
        {
            throw new UserErrorException(
                $"{target.Name} has these records already, from an import without --id. With --id, they would be there twice. "
                + $"Nothing was written. Delete all documents of {target.Name} first:\n  {deletion}");
        }
    }

    /// <summary>
    /// Asks if a record is missing whose id may have changed. One stored id that has certainly changed shows that the earlier import was
    /// by a later release. A value cannot show that, because its column may have been text anyway.
    /// </summary>
    private async Task AskAboutChangedIds(IEnumerable<(ImportInput Input, InputEntry.Document Document)> changed)
    {
        var contentIds = new ContentIds();
        string? place = null;
        foreach (var some in changed.Chunk(IdsPerRequest))
        {
            var ids = Array.ConvertAll(some, each => each.Document.Id ?? contentIds.Next(each.Document.Body));
            var stored = await FindStored(ids);
            if (some.Any(each => each.Document.Id is { } id && stored.Contains(id) && !ChangedIds.WasConverted(id)))
            {
                return;
            }

            if (Array.FindIndex(ids, id => !stored.Contains(id)) is >= 0 and var missing)
            {
                place ??= $"line {some[missing].Document.Line} of {some[missing].Input.Name}";
            }
        }

        if (place is not null)
        {
            throw new UserErrorException(
                $"Releases up to 1.0.2555 gave other ids to records such as that in {place}, and {target.Name} has documents, but not "
                + "that one. Nothing was written. Has such a release imported these records?\n"
                + "  If not, add --append to the command. That also finishes an interrupted import.\n"
                + $"  If it has, they would be there twice. Delete them first. This deletes all documents of {target.Name}:\n  {deletion}");
        }
    }
}
