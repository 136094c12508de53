namespace RestReplicas.Client;

/// <summary>Whether a document matched a query on each side of a change. A document that does not exist matches nothing.</summary>
/// <param name="Before">Whether the document matched before the change; null if the cluster cannot tell.</param>
/// <param name="After">Whether the document matched after the change; null if the cluster cannot tell.</param>
public sealed record FilterMatch(bool? Before, bool? After);
