namespace RestReplicas.Api.Errors;

/// <summary>The types of JSON responses. They name the charset, because Windows PowerShell otherwise reads them as Latin-1.</summary>
public static class ContentTypes
{
    public const string Json = "application/json; charset=utf-8";

    public const string Problem = "application/problem+json; charset=utf-8";
}
