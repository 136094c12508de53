namespace RestReplicas.Api.Http.Headers;

// The names of the headers. Handlers set those that concern one route.
public sealed partial class ReplicaHeaders
{
    public const string NodeName = "Replica-Node";
    public const string Role = "Replica-Role";
    public const string Position = "Replica-Position";
    public const string Staleness = "Replica-Staleness";
    public const string Leader = "Replica-Leader";
    public const string Acks = "Replica-Acks";

    /// <summary>
    /// When a document expires. Clients that copy this time into a write cannot use <c>Expires</c>, which proxies set for caches.
    /// </summary>
    public const string Expires = "Replica-Expires";

    /// <summary>
    /// The restore point whose state the response shows. In the response to a change of many documents, the restore point before the
    /// change.
    /// </summary>
    public const string At = "Replica-At";

    /// <summary>In the response to a change of many documents, the position after its last step.</summary>
    public const string Until = "Replica-Until";

    /// <summary>In the response to a change of many documents, the name by which it is undone.</summary>
    public const string Request = "Replica-Request";

    /// <summary>The author of a document's version, percent-encoded.</summary>
    public const string UpdatedBy = "Replica-Updated-By";

    /// <summary>The hint of a response whose body is a document.</summary>
    public const string Hint = "Replica-Hint";

    public static readonly IReadOnlyList<string> All =
        [NodeName, Role, Position, Staleness, Leader, Acks, Expires, At, Until, UpdatedBy, Hint, Request];
}
