using RestReplicas.Storage.Log;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Api.Changes;

/// <summary>
/// Applies a request's <see cref="ContentFilter"/> to changes, and adds their previous content. The limits are for one log entry, because
/// an event cannot be split. Whatever exceeds a limit is reported as unknown.
/// </summary>
internal sealed class ChangeExaminer(ChangeFeedRequest request, PreviousVersions history) : IDisposable
{
    /// <summary>The previous content after which no more is read for an entry. A small batch can delete gigabytes.</summary>
    private const int MaxPreviousBytes = 16 << 20;

    private readonly ContentFilter? _filter = request.Filter?.WithCollation(history.Collation);
    private readonly FilterEvaluator _evaluator = new();
    private long _previousBytes;

    /// <summary>Returns the changes of an entry that the request gets; null if there are none.</summary>
    public ChangeSet? Examine(ChangeSet entry)
    {
        var included = request.Select(entry);
        if (included is not { Emptied: null })
        {
            return included;
        }

        _previousBytes = 0;
        _evaluator.Budget.Refill(DocumentQuery.MaxDocumentWork);
        List<CommittedChange> changes = [.. included.Changes.Select(change => Examine(entry, change)).OfType<CommittedChange>()];
        return changes is [] ? null : entry with { Changes = changes };
    }

    public void Dispose() => _evaluator.Dispose();

    private CommittedChange? Examine(ChangeSet entry, CommittedChange change)
    {
        // The size of a URL limits the work for an id, so that a spent budget never lets the changes of other ids pass.
        if (_filter is not null && !FilterEvaluator.Holds(_filter.OnId, new ListedDocument(change.Id, entry.At, entry.UpdatedAt, "{}"u8)))
        {
            return null;
        }

        var previous = request.WithPrevious || _filter is { OnContent: not [] } ? FindPrevious(entry, change) : null;
        var matched = _filter is null ? null : Match(_filter.OnContent, entry, change, previous);
        if (matched is { Before: false, After: false })
        {
            return null;
        }

        var showsPrevious = request.WithPrevious && change.Result != ChangeResult.Created;
        return change with
        {
            Body = request.WithDocuments ? change.Body.ToArray() : default, // a slice would keep the whole entry in memory
            Previous = showsPrevious ? previous?.Body : null,
            IsPreviousUnknown = showsPrevious && previous is null,
            Matched = matched,
        };
    }

    private StoredDocument? FindPrevious(ChangeSet entry, CommittedChange change)
    {
        var previous = _previousBytes < MaxPreviousBytes ? history.Find(change.Collection, change.Id, entry.At.Index) : null;
        _previousBytes += previous?.Body.Length ?? 0;
        return previous;
    }

    private FilterMatch Match(IReadOnlyList<Filter> conditions, ChangeSet entry, CommittedChange change, StoredDocument? previous)
    {
        // A creation can replace a row of an emptied collection. No deletion reports that row, so the creation has to.
        var existed = change.Result != ChangeResult.Created || history.IsStored(change.Collection, change.Id, entry.At.Index);
        var exists = change.Result != ChangeResult.Deleted;
        if (conditions is [])
        {
            return new FilterMatch(existed, exists);
        }

        var written = new ListedDocument(change.Id, entry.At, entry.UpdatedAt, change.Body.Span)
        {
            Author = Encoding.UTF8.GetBytes(entry.Author ?? ""),
        };
        var after = exists ? Test(conditions, written) : false;
        var before = existed ? Test(conditions, previous is null ? default : previous.ToListed()) : false;
        return new FilterMatch(before, after);
    }

    /// <summary>Returns null if the content is missing, or where a list is refused. A refusal would block the feed.</summary>
    private bool? Test(IReadOnlyList<Filter> conditions, in ListedDocument document)
    {
        if (document.Body.IsEmpty || _evaluator.Budget.IsSpent)
        {
            return null;
        }

        try
        {
            var matches = _evaluator.MeetsAll(conditions, document);
            return _evaluator.Budget.IsSpent ? null : matches;
        }
        catch (RefusedQueryException)
        {
            return null;
        }
    }
}
