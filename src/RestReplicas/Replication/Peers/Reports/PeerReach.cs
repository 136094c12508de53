namespace RestReplicas.Replication.Peers.Reports;

/// <summary>The result of a node's connections to the other voters' peer ports.</summary>
/// <param name="Reached">The voters that have responded to the last attempt.</param>
/// <param name="Blocked">The voters that run, but have not been reached for some seconds.</param>
public sealed record PeerReach(IReadOnlyList<string> Reached, IReadOnlyList<string> Blocked);
