using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Documents;
using RestReplicas.Documents.FirstMatches;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Api.FirstMatches;

/// <summary>An update of the first match. Its document is searched again for every attempt.</summary>
internal sealed record FirstMatchRequest(FirstMatchWriter Writer, FirstMatchUpdate Update, WriteConditions Conditions)
    : WriteRequest(Conditions)
{
    private const string GoneHint =
        "The update was applied, but the version that it wrote is no longer stored. Read the document by its id.";

    public override bool HasPatches => true;

    public override ValueTask<WriteResult> Propose(DocumentWriter writer, WriteAttempt attempt, MemoryReserver reserve) =>
        Writer.Write(attempt, Update, reserve);

    public override WriteResponse Answer(WriteResponse result)
    {
        var collection = Update.Query.Collection;
        var id = result.Id!;
        var body = new UpdatedBody(id, result.At.ToString()) { Hint = Update.Hint };
        body = Update.Write.ReadWritten(new(collection, id), result.At) is not { } written ? body with { Hint = GoneHint } : body with
        {
            UpdatedAt = Rfc3339.Of(written.UpdatedAt),
            UpdatedBy = written.UpdatedBy,
            ExpiresAt = written.ExpiresAt is { } time ? Rfc3339.Of(time) : null,
            Document = new RawJson(written.Body),
        };
        return result.ForDocument(collection, id, Conditions, WriteResponse.Json(body));
    }

    public override Problem Refuse(Problem problem, int change) => problem.Status switch
    {
        StatusCodes.Status404NotFound => problem with { Detail = Problems.NoMatch().Detail },
        StatusCodes.Status412PreconditionFailed => problem with
        {
            Detail = "The document exists, but does not match all conditions of 'where', so nothing was changed.",
        },
        _ when problem.Parameter == "id" => problem with { Path = "/where" },

        // Name the document, so that the client can find it: it stays the first match.
        _ when Update.Template.Upsert is null && !problem.Replayed =>
            problem with { Detail = $"{problem.Detail} The document that matched is '{Update.Write.Name.Id}'." },
        _ => problem,
    };
}

/// <summary>An updated or created document, as an item of a list.</summary>
/// <param name="Id">The document's id.</param>
/// <param name="Version">The position of the write, which is the document's version.</param>
public sealed record UpdatedBody(string Id, string Version)
{
    /// <summary>The time when the version was written, by the cluster's clock.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? UpdatedAt { get; init; }

    /// <summary>The version's author: the name of the API key, then <c>/</c> and the user, if the program named one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? UpdatedBy { get; init; }

    /// <summary>When the document expires; left out if never.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ExpiresAt { get; init; }

    /// <summary>The document after the update. Null only if a request is repeated after that version has left the log.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public object? Document { get; init; }

    /// <summary>Why the document is missing, or a likely mistake, such as a misspelt sort; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Hint { get; init; }
}
