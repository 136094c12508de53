using RestReplicas.Model.Json;

namespace RestReplicas.Model.Aggregations;

/// <summary>A result that is computed from the matching documents of one page.</summary>
public interface IAggregation
{
    /// <summary>The time that the response for the result so far will take. The page ends so much earlier.</summary>
    TimeSpan TimeToRespond => TimeSpan.Zero;

    /// <summary>Adds a document. Returns false, and does nothing, if the document must begin the next page.</summary>
    /// <param name="budget">The budget that is charged with the work, so that the page ends in time.</param>
    bool Add(in ListedDocument document, WorkBudget budget);
}
