namespace RestReplicas.Api.Errors;

public static partial class Problems
{
    private const string HowToSendKeys = "Send it as 'Authorization: Bearer rr_…' or 'X-Api-Key: rr_…'.";

    /// <param name="wasSent">Whether the request has a key, but not a valid one.</param>
    public static Problem KeyRequired(bool wasSent) =>
        new(
            "key-required",
            401,
            "This cluster requires an API key.",
            wasSent
                ? "The key that was sent is not valid: it is misspelt, was revoked, or belongs to another cluster. Nothing happened."
                : $"No key was sent. {HowToSendKeys} Nothing happened.")
        {
            Header = ("WWW-Authenticate", wasSent ? "Bearer error=\"invalid_token\"" : "Bearer"),
        };

    /// <summary>For a key that was valid when the request came, but was revoked or changed while the request waited.</summary>
    public static Problem KeyEnded() => KeyRequired(wasSent: true) with
    {
        Detail = "The key was revoked or changed while the request waited. Nothing happened.",
    };

    /// <param name="scopes">The scopes, one of which the key needs.</param>
    public static Problem MissingScope(string key, string scopes) =>
        KeyRefused($"The key '{key}' lacks the scope {scopes}, which this request needs.") with
        {
            Header = (
                "WWW-Authenticate",
                $"Bearer error=\"insufficient_scope\", scope=\"{scopes.Replace(" or ", " ", StringComparison.Ordinal)}\""),
        };

    public static Problem MissingCollection(string key, string collection) =>
        KeyRefused($"The key '{key}' has no access to the collection '{collection}'.") with { Parameter = "collection" };

    public static Problem ReadOnly() =>
        new(
            "read-only",
            403,
            "This replica takes no writes.",
            "The command 'open' shows an earlier state here, and removes it when it ends, so a write would be lost. Nothing happened. "
            + "Write to the cluster instead, or make a cluster of this state with 'recover'.");

    private static Problem KeyRefused(string why) =>
        new(
            "key-refused",
            403,
            "That key may not do this.",
            $"{why} Nothing happened. Use another key, or give this key more rights in the cluster's configuration.");

    public static Problem InvalidRevocation() => InvalidRequest(
        StatusCodes.Status400BadRequest,
        """The body names the keys to revoke: {"name": "shop"}, {"name": "shop", "previous": true}, or {"hashes": […]} with up to """
        + $"{Command.MaxRevocations} hashes of 64 hexadecimal digits. Nothing was changed.");
}
