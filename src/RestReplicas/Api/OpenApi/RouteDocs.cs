using RestReplicas.Api.Access;
using RestReplicas.Api.Errors;

namespace RestReplicas.Api.OpenApi;

/// <summary>The OpenAPI documentation of a route beyond its signature. It is part of the route's metadata.</summary>
/// <param name="Id">The operation id: a verb and its object, usable as a method name, such as getDocument.</param>
public sealed record RouteDocs(string Id, string Summary, string Description)
{
    public IReadOnlyList<ParameterDocs> Parameters { get; init; } = [];

    /// <summary>The request bodies, one per media type; empty if there is none.</summary>
    public IReadOnlyList<BodyDocs> Bodies { get; init; } = [];

    /// <summary>Whether a request may have no body although <see cref="Bodies"/> has one.</summary>
    public bool IsBodyOptional { get; init; }

    /// <summary>The successful responses with examples.</summary>
    public IReadOnlyList<ResponseDocs> Responses { get; init; } = [];

    /// <summary>One example of each problem that the route can return.</summary>
    public IReadOnlyList<Problem> Problems { get; init; } = [];

    /// <summary>Headers of this route that several responses may have, including problems.</summary>
    public IReadOnlyList<HeaderDocs> Headers { get; init; } = [];

    /// <summary>
    /// True for routes of documents: they have <c>Replica-*</c> headers, and may redirect. <c>RouteOperationFilter</c> sets it.
    /// </summary>
    public bool IsReplicated { get; init; }

    /// <summary>Whether the operation only reads, so that an error changed nothing. <c>RouteOperationFilter</c> sets it.</summary>
    public bool IsRead { get; init; }

    /// <summary>Whether the route neither uses nor updates the session cookie.</summary>
    public bool IsOutOfSession { get; init; }

    /// <summary>The scopes in words, if the handler demands more than the route's <see cref="KeyRequirement"/>.</summary>
    public string? Scope { get; init; }

    /// <summary>Returns the scopes that an API key needs, in words; null if the route needs no key.</summary>
    public string? DescribeScope(KeyRequirement? requirement) => Scope ?? requirement?.Scopes.ToWords();
}

/// <param name="In"><c>query</c>, <c>header</c>, <c>path</c> or <c>cookie</c>.</param>
/// <param name="Values">The allowed values; empty if any value is allowed.</param>
public sealed record ParameterDocs(string Name, string In, string Description, string Example, params string[] Values)
{
    /// <summary>The value of a missing parameter. Tools that fill in parameters use it, or else any of the allowed values.</summary>
    public string? Default { get; init; }

    /// <summary>The range of an integer; null if the parameter is a string.</summary>
    public Func<DocumentedLimits, (long Min, long Max)>? Range { get; init; }

    /// <summary>The minimum and maximum length of a string; null if not documented.</summary>
    public (int Min, int Max)? Length { get; init; }

    /// <summary>Stands for any number of parameters with arbitrary names. The example is a JSON object of them.</summary>
    public bool IsOpen { get; init; }

    /// <summary>The JSON that Swagger UI sends for an optional parameter until the user changes it; null for nothing.</summary>
    public string? Prefilled { get; init; }

    /// <summary>A regular expression that all values match; null if not documented.</summary>
    public string? Pattern { get; init; }
}

/// <param name="Example">Example JSON, which Swagger UI offers to send.</param>
/// <param name="Schema">The type of the body; null for a document, which is any JSON object.</param>
/// <param name="MostItems">The maximum number of elements of an array; null if not documented.</param>
public sealed record BodyDocs(
    string MediaType, string Description, string Example, Type? Schema = null, Func<DocumentedLimits, int>? MostItems = null)
{
    /// <summary>Stands in an example for the time when the OpenAPI document is generated, which the cluster's history includes.</summary>
    public const string Now = "{now}";

    /// <summary>Examples by their titles, which tools offer in place of <see cref="Example"/>.</summary>
    public IReadOnlyList<(string Title, string Json)> Choices { get; init; } = [];

    public string ExampleAt(DateTimeOffset now) => Example.Replace(Now, Rfc3339.Of(now.ToUnixTimeMilliseconds()), StringComparison.Ordinal);
}

/// <param name="Example">Example JSON; null if there is none.</param>
/// <param name="Schema">The type of the JSON; null for a document.</param>
/// <param name="Headers">Headers in addition to those of all responses of the route.</param>
public sealed record ResponseDocs(int Status, string Description, string? Example = null, Type? Schema = null, params HeaderDocs[] Headers)
{
    /// <summary>A media type other than JSON that the response can have, with an example; a file has no example.</summary>
    public (string MediaType, string? Example)? Text { get; init; }
}

/// <param name="On">The statuses whose responses have the header; empty for all except 500.</param>
public sealed record HeaderDocs(string Name, string Description, string Example, params int[] On);

/// <summary>The settings of this node that the OpenAPI document names.</summary>
public sealed record DocumentedLimits(
    DocumentOptions Documents, ReadOptions Reads, WriteOptions Writes, ChangeOptions Changes, SessionCookieOptions Sessions);
