using RestReplicas.Operations.Import.Input;
using RestReplicas.Operations.Import.Sending;

namespace RestReplicas.Operations.Import;

/// <summary>Gives each record its id, and collects what the user must know about the ids and the expiries.</summary>
internal sealed class DocumentPreparer(ImportOptions options) : IDisposable
{
    private readonly ContentIds _contentIds = new();
    private readonly EscapedIds _escaped = new();
    private readonly RepeatedIds _repeated = new(options);
    private long _expired;

    public IdSuggestion Suggestion { get; } = new();

    public Outgoing Prepare(string file, InputEntry.Document read, string collection)
    {
        var id = read.Id;

        // Step 7 of "The life of an import" (docs/contribute/client-and-tool-internals.md):
        // every document has an id, the same one when the import is repeated.
        var document = new Outgoing(file, read.Line, collection, id ?? _contentIds.Next(read.Body), read.Body, read.ExpiresAt)
        {
            KeepsExpiry = !read.StatesExpiry,
        };
        _expired += read.ExpiresAt <= DateTimeOffset.UtcNow ? 1 : 0;
        if (id is null)
        {
            Suggestion.Add(read.Body);
            return document;
        }

        Suggestion.Add(id);
        _escaped.Add(read);
        return document with { RepeatsId = !_repeated.TryAdd(document) };
    }

    public IEnumerable<string> Summarize()
    {
        string[] expired = _expired > 0 ? [$"{_expired:N0} of the documents expired before this import: they disappear immediately."] : [];
        return [.. expired, .. _escaped.Summarize(), .. _repeated.Summarize()];
    }

    public void Dispose() => _repeated.Dispose();
}
