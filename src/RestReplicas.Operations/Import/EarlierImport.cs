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
            return await target.ListAsync("limit=1", ReadConsistency.Linearizable, stop).AnyAsync(stop);
        }
        catch (ReplicaStoreException refusal) when (refusal.StatusCode == HttpStatusCode.Forbidden)
        {
            return false; // the key may only write, which is enough for a first import
        }
    }

    private async Task<bool> HasAny(IEnumerable<string> ids) =>
        await target.GetManyAsync(ids, ReadConsistency.Linearizable, stop) is [_, ..];

    private async Task RefuseContentIds(IEnumerable<InputEntry.Document> documents)
    {
        var ids = new ContentIds();
        var first = documents.Where(document => !document.Body.IsEmpty).Take(ComparedRecords);
        if (await HasAny(first.Select(document => ids.Next(document.Body))))
        {
            throw new UserErrorException(
                $"{target.Name} has these records already, from an import without --id. With --id, they would be there twice. "
                + $"Nothing was written. Delete all documents of {target.Name} first:\n  {deletion}");
        }
    }

    /// <summary>Only the records with changed ids count, because the others are found also after an import of that release.</summary>
    private async Task AskAboutChangedIds(IEnumerable<(ImportInput Input, InputEntry.Document Document)> changed)
    {
        var ids = new ContentIds();
        string? place = null;
        foreach (var some in changed.Chunk(IdsPerRequest))
        {
            place ??= $"line {some[0].Document.Line} of {some[0].Input.Name}";
            if (await HasAny(some.Select(each => each.Document.Id ?? ids.Next(each.Document.Body))))
            {
                return;
            }
        }

        if (place is not null)
        {
            throw new UserErrorException(
                $"Releases up to 1.0.2555 gave other ids to records such as that in {place}, and {target.Name} has documents, but none "
                + "with their present ids. Nothing was written. Has such a release imported these records?\n"
                + "  If not, add --append to the command.\n"
                + $"  If it has, they would be there twice. Delete them first. This deletes all documents of {target.Name}:\n  {deletion}");
        }
    }
}
