using RestReplicas.Client.Filters;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Updates;

/// <summary>An update of one document: the one with an id, or a query's first match.</summary>
internal sealed record SingleUpdate
{
    private SingleUpdate(QueryParts query, TypedUpdate changes, bool isUpsert)
    {
        Query = query.WithPredicate(query.Filter) with { Consistency = ReadConsistency.Linearizable };
        Changes = changes;
        Upsert = isUpsert ? new(query, changes) : null;
        Legacy = new(changes, Upsert?.Compared ?? []);
    }

    /// <summary>Finds the document, in any stored form.</summary>
    public QueryParts Query { get; }

    public TypedUpdate Changes { get; }

    /// <summary>Null if the document must exist.</summary>
    public Upsert? Upsert { get; }

    public LegacyValues Legacy { get; }

    public string? Id { get; private init; }

    public string? IfVersion { get; private init; }

    /// <summary>The filter that the document must meet, or else its batch fails.</summary>
    public Condition Precondition { get; init; } = Condition.True;

    /// <summary>Whether the cluster searches, so that it would skip a first match in an earlier form.</summary>
    public bool IsSearch => Id is null && Upsert is null;

    public static SingleUpdate OfId(QueryParts all, string id, TypedUpdate changes, bool isUpsert, string? ifVersion)
    {
        if (isUpsert && ifVersion is not null)
        {
            throw new ArgumentException("A version requires that the document exists. Leave out ifVersion or upsert.", nameof(ifVersion));
        }

        return new(all.Where(FieldTest.HasId(id)), changes, isUpsert) { Id = id, IfVersion = ifVersion };
    }

    public static SingleUpdate OfFirst(QueryParts query, TypedUpdate changes, bool isUpsert)
    {
        if (query.Given.Count > 0)
        {
            throw new NotSupportedException(
                "An update of the first match takes no filter in a string. Nothing was changed. Select with a lambda, or use ModifyAsync.");
        }

        ChangeGuard.Check(query, all: true);
        new ComputedConditions(query.Predicate).RefuseForPatch();
        return new(query, changes, isUpsert);
    }
}
