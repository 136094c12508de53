using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Limits;
using RestReplicas.Api.Queries.Hints;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Api.Documents;

/// <summary>Handles GET and HEAD of a document.</summary>
public sealed class DocumentReadHandler(
    ReadCoordinator coordinator, DocumentReader reader, Admission admission, RequestWork work, ReadOptions options)
{
    internal const string PositionHint =
        "A position in .at means the state before that write, so a document's version does not select that version. "
        + "To read a version, list the document's _versions.";

    public Task<IResult> Get(string collection, string id, HttpContext context)
    {
        // Step 2 of "The life of a read" (docs/contribute/development.md): what the client requires of the state.
        var query = new QueryStringReader(context.Request);
        var requirements = ReadRequirements.Read(context.Request, query, options);
        var at = query.TimeOrPosition(".at");
        if (query.Finish() is { } problem)
        {
            return Task.FromResult<IResult>(ForeignParameters.AddTo(problem));
        }

        if (context.Request.Headers.AcceptEncoding.Count > 0)
        {
            work.BeginDeadline(context); // the compression may wait, too
        }

        return coordinator.Serve(context, requirements.With(at), () => admission.HasManyUnreadResponses ? ReadInTurn() : new(Read()));

        // Waits for a turn first: whether there is room for a document is known only after it was read.
        async ValueTask<(Position Applied, IResult Response)> ReadInTurn()
        {
            await work.WaitForPiece(context, CancellationToken.None);
            return Read();
        }

        (Position Applied, IResult Response) Read()
        {
            // Step 5: the document and its position come from one state.
            if (at is null)
            {
                var (applied, document) = reader.Get(collection, id);
                return (applied, Answer(document, context));
            }

            var (seen, sameAt, then) = reader.Get(collection, id, at, context.RequestAborted);
            context.Response.Headers[ReplicaHeaders.At] = sameAt;
            var mayBeVersion = at.Position is { } position && MayBeVersion(collection, id, position, then);
            return (seen, AnswerAt(then, mayBeVersion, context));
        }
    }

    /// <summary>Whether the client may have passed a version of the document, which looks like any other position.</summary>
    /// <param name="then">The document before that position.</param>
    private bool MayBeVersion(string collection, string id, Position position, StoredDocument? then) => then is null
        ? reader.Get(collection, id).Document is not null || reader.FindEnd(collection, id, position) is not null
        : then.End?.Index <= position.Index;

    private IResult AnswerAt(StoredDocument? document, bool mayBeVersion, HttpContext context)
    {
        if (mayBeVersion)
        {
            context.Response.Headers[ReplicaHeaders.Hint] = PositionHint;
        }

        if (document is not null)
        {
            return Answer(document, context);
        }

        const string Missing = "The collection had no document with that id at that time.";
        return Problems.NotFound(mayBeVersion ? $"{Missing} {PositionHint}" : Missing);
    }

    internal IResult Answer(StoredDocument? document, HttpContext context)
    {
        if (document is null)
        {
            // Also with If-Match (RFC 9110 §13.2.1).
            return Problems.NotFound("The collection has no document with that id. PUT creates one.");
        }

        if (ContentEncodings.Choose(context, document.Body.Length >= options.CompressFrom) is not { } encoding)
        {
            return Problems.NoCoding();
        }

        // Step 6: a document that the client already has is not sent again. Any other one needs room in memory.
        return EntityTags.Judge(context.Request, document.Version, document.UpdatedAt, ref encoding, out var isKnown)
            ?? (isKnown ? null : admission.HoldResponse(context, document.Body.Length))
            ?? (IResult)new DocumentHttpResult(document, encoding, isKnown);
    }
}
