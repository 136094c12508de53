using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Updates;

/// <summary>An update of one document: the one with an id, or a query's first match.</summary>
internal sealed record SingleUpdate
{
    private SingleUpdate(QueryParts query, TypedUpdate changes, bool isUpsert)
    {
        Query = query;
        Changes = changes;
        Upsert = isUpsert ? new(query, changes) : null;
        Legacy = new(changes, Upsert?.Compared ?? []);
    }

    public QueryParts Query { get; }

    public TypedUpdate Changes { get; }

    /// <summary>Null if the document must exist.</summary>
    public Upsert? Upsert { get; }

    public LegacyValues Legacy { get; }

    public string? Id { get; private init; }

    public string? IfVersion { get; private init; }

    /// <summary>The filter that the document must meet, or else its batch fails.</summary>
    public Condition Precondition { get; init; } = Condition.True;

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

        ChangeChecks.Check(query, all: true);
        return new(query, changes, isUpsert);
    }

    /// <summary>Writes the fields of a batch's operation, apart from <c>op</c> and <c>collection</c>.</summary>
    public void WriteOperation(Utf8JsonWriter json)
    {
        WriteUpdate(json, Precondition);
        if (IfVersion is not null)
        {
            json.WriteString("ifMatch", IfVersion);
        }
    }

    /// <summary>Writes the body of <c>_update</c>.</summary>
    public void WriteBody(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        WriteUpdate(json, IfVersion is null or "*" ? Condition.True : FieldTest.In(".version", [JsonText.Quote(IfVersion)]));
        if (Query.Sort is { } sort)
        {
            json.WriteString("sort", sort.Value);
        }

        json.WriteEndObject();
    }

    /// <summary>Returns a refusal in the program's terms; null if the node's message says it well.</summary>
    public ReplicaStoreException? Explain(ReplicaStoreException refusal, string collection)
    {
        var document = Id is null ? $"the matching document in '{collection}'" : $"the document '{Id}' in '{collection}'";
        var reason = refusal switch
        {
            { Problem: "patch-conflict" } => Legacy.FindReason(refusal),
            _ when Precondition.IsTrue => null,
            { Problem: "not-found" } => "does not exist.", // the node advises an upsert, which would ignore the condition
            { Problem: "precondition-failed" } => "does not meet the condition.",
            _ => null,
        };
        var operation = refusal.Details?.Path is null ? null : refusal.Operation; // only a batch has operations for the program
        return reason is null ? null : refusal.With($"The update was not applied: {document} {reason}", operation);
    }

    private void WriteUpdate(Utf8JsonWriter json, Condition condition)
    {
        Changes.Write(json, Upsert is null ? Legacy.Operators : Legacy.Operators.Append($"\"$initial\":{Upsert.Initial}"));
        json.WritePropertyName("where");
        json.WriteRawValue(WhereJson.Write(Condition.And(Upsert?.Filter ?? Query.SentFilter, condition)), skipInputValidation: true);
        if (Upsert is not null)
        {
            json.WriteBoolean("upsert", true);
        }
    }
}
