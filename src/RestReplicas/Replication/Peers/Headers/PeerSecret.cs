using Microsoft.Extensions.Primitives;
using RestReplicas.Common.Credentials;

namespace RestReplicas.Replication.Peers.Headers;

/// <summary>
/// The secret that the nodes of a cluster send to each other. Without one, all nodes must be on loopback. The headers contain its
/// hash, because a secret may have characters that a header cannot contain.
/// </summary>
/// <remarks>
/// While the secret is being replaced, some nodes know only the previous secret, and others may know only the new secret. Nodes that know
/// both send both, and accept either. The previous secret is in the header that all versions read.
/// </remarks>
internal sealed class PeerSecret(Func<(string? Current, string? Previous)> secrets)
{
    public const string Header = "Replica-Secret";

    /// <summary>The name of the sender, only for the log: the message itself contains it too.</summary>
    public const string FromHeader = "Replica-From";

    /// <summary>Contains the new secret while <see cref="Header"/> contains the previous one.</summary>
    private const string NewHeader = "Replica-New-Secret";

    private readonly ConcurrentDictionary<string, string> _hashes = [];

    public PeerSecret(NodeCredentials credentials)
        : this(() => (credentials.ClusterSecret, credentials.PreviousClusterSecret))
    {
    }

    public PeerSecret(string? secret)
        : this(() => (secret, null))
    {
    }

    /// <summary>Takes constant time, so that the duration does not show how much of a guess is correct.</summary>
    public bool IsShownIn(IHeaderDictionary headers) => Matches(headers[Header]) | Matches(headers[NewHeader]);

    /// <inheritdoc cref="IsShownIn"/>
    public bool Matches(StringValues shown)
    {
        var sent = shown is [{ } single] ? single : "";
        var (current, previous) = Hashes();
        return AreEqual(sent, current) | (previous is not null && AreEqual(sent, previous));
    }

    public void Show(HttpRequestMessage request)
    {
        var (current, previous) = Hashes();
        request.Headers.Add(Header, previous ?? current);
        if (previous is not null)
        {
            request.Headers.Add(NewHeader, current);
        }
    }

    private (string Current, string? Previous) Hashes()
    {
        var (current, previous) = secrets();
        return (Hash(current) ?? "none", Hash(previous));
    }

    private string? Hash(string? secret)
    {
        if (string.IsNullOrEmpty(secret))
        {
            return null;
        }

        return _hashes.GetOrAdd(secret, text => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text))));
    }

    private static bool AreEqual(string sent, string hash) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(sent), Encoding.UTF8.GetBytes(hash));
}
