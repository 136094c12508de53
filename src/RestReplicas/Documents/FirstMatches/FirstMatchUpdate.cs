using RestReplicas.Documents.Patches;
using RestReplicas.Storage.Queries;

namespace RestReplicas.Documents.FirstMatches;

/// <summary>An update of the first document that a query finds, and what the attempts to write it have done so far.</summary>
/// <param name="template">The update and its filter. The target is the id that the filter names, if it names one.</param>
public sealed class FirstMatchUpdate(DocumentQuery query, TargetedPatch template, DocumentPatcher patcher)
{
    public DocumentQuery Query => query;

    public TargetedPatch Template => template;

    /// <summary>The write of the document that was tried last.</summary>
    public DocumentPatch Write { get; private set; } = new(template, patcher);

    /// <summary>The cost of all searches; null if there was none.</summary>
    public QueryCost? Cost { get; private set; }

    public TimeSpan SearchTime { get; private set; }

    /// <summary>Returns a refusal if the matches show a mistake in the sort. It gets the limits for further searches.</summary>
    public Func<QueryResult.Page, QueryLimits, DocumentRefusal.Unclear?> CheckSort { get; init; } = (_, _) => null;

    /// <summary>Returns the hint that a list of these matches would have; null if there is none.</summary>
    public Func<QueryResult.Page, string?> FindHint { get; init; } = _ => null;

    /// <summary>The hint of the latest search.</summary>
    public string? Hint { get; internal set; }

    internal DocumentPatch Try(Candidate candidate) => Try(candidate.Document.Id, candidate.Bound);

    internal DocumentPatch Try(string id, OrderBound? bound)
    {
        var target = template.Target with { Id = id };
        var patch = new TargetedPatch(target, template.Patch) { Where = template.Where, IsCandidate = true, Bound = bound };
        Write = new DocumentPatch(patch, patcher);
        return Write;
    }

    internal void CountSearch(QueryCost cost, TimeSpan time)
    {
        Cost = Cost?.Add(cost) ?? cost;
        SearchTime += time;
    }
}
