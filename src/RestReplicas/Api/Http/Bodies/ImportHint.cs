using RestReplicas.Api.Errors;

namespace RestReplicas.Api.Http.Bodies;

/// <summary>
/// Explains how to import a file of many records when a client sends one as a document: a body that is an array, too
/// large, or of another type.
/// </summary>
public static class ImportHint
{
    private static readonly SearchValues<byte> WhiteSpace = SearchValues.Create(" \t\r\n"u8);

    /// <param name="body">Empty if it was not read.</param>
    public static Problem AddTo(Problem problem, ReadOnlySpan<byte> body, HttpRequest request) =>
        problem.Status is StatusCodes.Status413PayloadTooLarge or StatusCodes.Status415UnsupportedMediaType
        || (body.IndexOfAnyExcept(WhiteSpace) is >= 0 and var first && body[first] == '[')
            ? problem with { Detail = problem.Detail + Of(request) }
            : problem;

    /// <summary>Returns the explanation. It is empty for the definition of an index, where nobody sends a file of records.</summary>
    private static string Of(HttpRequest request)
    {
        if (request.RouteValues.ContainsKey("name"))
        {
            return "";
        }

        var url = ShellWord.Of($"{request.Scheme}://{request.Host}{request.PathBase}");
        return " POST /v1/_batch stores several documents in one request."
            + $" A file of many records (CSV, NDJSON, a JSON array) is imported with: restreplicas import FILE --to {url}"
            + $" --collection {request.RouteValues["collection"] ?? "NAME"}.";
    }
}
