using RestReplicas.Api.Access;

namespace RestReplicas.Api.Http.Headers;

/// <summary>The requested content of a write's response (RFC 7240 §4.2). Preference-Applied is sent only if the response has it.</summary>
public enum ReturnPreference : byte
{
    Unstated,
    Minimal,
    Representation,
}

public static class PreferHeader
{
    /// <summary>The first preference counts (RFC 7240 §2). A key that may not read gets no documents in responses to writes.</summary>
    public static ReturnPreference Read(HttpRequest request) => All(request).FirstOrDefault(IsReturn) switch
    {
        "return=representation" when ApiKey.Of(request.HttpContext)?.Has(KeyScopes.Read) != false => ReturnPreference.Representation,
        "return=minimal" => ReturnPreference.Minimal,
        _ => ReturnPreference.Unstated,
    };

    /// <summary>Whether the client wants to know how many documents match. PostgREST has the same preference.</summary>
    public static bool WantsCount(HttpRequest request) => All(request).Contains("count=exact");

    /// <summary>Whether the client takes a part of the answer, and follows its cursor, if the request cannot finish.</summary>
    public static bool AcceptsPart(HttpRequest request) => All(request).Contains("partial");

    /// <summary>Returns the value of Preference-Applied; null if there is none.</summary>
    /// <param name="isWhole">Whether the response contains the document.</param>
    public static string? Applied(ReturnPreference preferred, bool isWhole) => preferred switch
    {
        ReturnPreference.Minimal => "return=minimal",
        ReturnPreference.Representation when isWhole => "return=representation",
        _ => null,
    };

    private static IEnumerable<string> All(HttpRequest request) => request.Headers["Prefer"].Count == 0 ? []
        : request.Headers.GetCommaSeparatedValues("Prefer").SelectMany(preference => preference.Split(';'))
            .Select(preference => string.Concat(preference.Where(c => c is not (' ' or '"'))).ToLowerInvariant());

    private static bool IsReturn(string preference) => preference.StartsWith("return=", StringComparison.Ordinal);
}
