using RestReplicas.Api.Errors;
using RestReplicas.Documents;

namespace RestReplicas.Api.Access;

/// <summary>A valid key, and what it allows. All requests with the key share this object.</summary>
public sealed class ApiKey : IDisposable
{
    private readonly KeyScopes _scopes;
    private readonly string[] _collections;
    private readonly CancellationTokenSource _revocation = new();

    public ApiKey(string name, KeyOptions options)
    {
        Name = name;
        _scopes = KeyOptions.Split(options.Scopes)
            .Aggregate(KeyScopes.None, (all, scope) => all | Enum.Parse<KeyScopes>(scope, ignoreCase: true));
        _collections = KeyOptions.Split(options.Collections);
        Revoked = _revocation.Token;
    }

    public string Name { get; }

    /// <summary>The key's SHA-256, in lower-case hexadecimal.</summary>
    public string Hash { get; init; } = "";

    /// <summary>Cancelled when the key is revoked, or its scopes or collections change.</summary>
    public CancellationToken Revoked { get; }

    /// <summary>Returns the key of a request; null if the settings have no keys, so that everything is allowed.</summary>
    public static ApiKey? Of(HttpContext context) => context.Features.Get<ApiKey>();

    /// <summary>Returns the problem without the ids of other documents, unless the request's key may read documents.</summary>
    public static Problem Disclose(HttpContext context, Problem problem) =>
        Of(context)?.Has(KeyScopes.Read) == false ? problem with { Holder = null, Ids = null } : problem;

    public static Caller CallerOf(HttpContext context) => Of(context) is { } key ? new Caller(key.Name, key.Revoked) : default;

    /// <summary>Ends a request that has waited for a state in which its key is revoked.</summary>
    public static void ThrowIfRevoked(HttpContext context) => Of(context)?.Revoked.ThrowIfCancellationRequested();

    /// <summary>Whether the key is for all collections.</summary>
    public bool IncludesAll => _collections.Contains(KeyOptions.AllCollections);

    public bool Has(KeyScopes scopes) => (_scopes & scopes) != 0;

    public bool Includes(string collection) => Array.Exists(_collections, pattern => Matches(pattern, collection));

    /// <summary>Returns a problem if the key has none of the scopes, or is not for the collection. Otherwise returns null.</summary>
    public Problem? Check(KeyScopes scopes, string? collection)
    {
        if (!Has(scopes))
        {
            return Problems.MissingScope(Name, scopes.ToWords());
        }

        return collection is null || Includes(collection) ? null : Problems.MissingCollection(Name, collection);
    }

    /// <summary>Revokes the key immediately. Its feeds end on another thread.</summary>
    public void Dispose() => _ = _revocation.CancelAsync().ContinueWith(_ => _revocation.Dispose(), TaskScheduler.Default);

    private static bool Matches(string pattern, string collection) =>
        pattern is [.. var prefix, '*'] ? collection.StartsWith(prefix, StringComparison.Ordinal) : pattern == collection;
}

/// <summary>The scopes of a key. No scope includes another one.</summary>
[Flags]
public enum KeyScopes
{
    None = 0,
    Read = 1,
    Write = 2,
    Monitor = 4,
    Admin = 8,
}

public static class KeyScopesExtensions
{
    /// <summary>Returns the scopes in the words of the settings: <c>read or write</c>.</summary>
    public static string ToWords(this KeyScopes scopes) =>
        scopes.ToString().ToLowerInvariant().Replace(", ", " or ", StringComparison.Ordinal);
}

/// <summary>
/// Metadata of a route: requests need a key with one of the scopes, and with access to the route's collection if it has one.
/// </summary>
public sealed record KeyRequirement(KeyScopes Scopes)
{
    public static readonly KeyRequirement Read = new(KeyScopes.Read);
    public static readonly KeyRequirement Write = new(KeyScopes.Write);
    public static readonly KeyRequirement ReadOrWrite = new(KeyScopes.Read | KeyScopes.Write);
    public static readonly KeyRequirement Monitor = new(KeyScopes.Monitor);
    public static readonly KeyRequirement Admin = new(KeyScopes.Admin);
}
