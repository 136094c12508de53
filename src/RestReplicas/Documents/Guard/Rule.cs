using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.Guard;

/// <summary>A likely mistake in a request. The request is refused if a document shows the mistake, and none excuses it.</summary>
/// <param name="Parameter">The parameter that has the mistake.</param>
/// <param name="Shown">The filter for documents that show the mistake.</param>
/// <param name="Explain">Returns the sentences of the refusal for such a document.</param>
public sealed record Rule(string Parameter, Filter Shown, Func<StoredDocument, string> Explain)
{
    /// <summary>Whether only the request's matches can show the mistake. Otherwise any document can, if there is a match.</summary>
    public bool IsOfMatches { get; init; } = true;

    /// <summary>A further test of <see cref="Shown"/> that no filter can express; null if there is none.</summary>
    public Predicate<StoredDocument>? Confirms { get; init; }

    /// <summary>The filter for documents which show that the request is meant as it is; null if no document can.</summary>
    public Filter? Excuse { get; init; }

    /// <summary>Whether the schema excuses the request. The rule keeps its number, so that a change of the schema skips no other.</summary>
    public bool IsExcused { get; init; }
}

/// <summary>A query, and the mistakes that it may have.</summary>
/// <param name="ListRules">Returns the same rules for the same request. That is work for the pool, because a filter can be long.</param>
public sealed record GuardedQuery(DocumentQuery Query, Func<IReadOnlyList<Rule>> ListRules);
