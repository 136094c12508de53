namespace RestReplicas.Peers;

/// <summary>A result of one of a node's own checks. A check that holds has none.</summary>
/// <param name="Topic">The subject. For a warning, it is also the label of the metric.</param>
/// <param name="State"><c>warning</c>, <c>note</c>, <c>unknown</c> or <c>pending</c>.</param>
/// <param name="Detail">The problem and its remedy.</param>
public sealed record Finding(string Topic, string State, string Detail);

/// <summary>The states of findings and checks. They are strings, so that a node can pass on a later release's values.</summary>
public static class CheckStates
{
    public const string Ok = "ok";
    public const string Warning = "warning";

    /// <summary>A risk that may be intended.</summary>
    public const string Note = "note";

    /// <summary>The check could not tell.</summary>
    public const string Unknown = "unknown";

    /// <summary>The check needs some more seconds.</summary>
    public const string Pending = "pending";

    /// <summary>The subject of the check is not configured.</summary>
    public const string Off = "off";
}

/// <summary>The result of a node's connections to the other voters' peer ports.</summary>
/// <param name="Reached">The voters that have responded to the last attempt.</param>
/// <param name="Blocked">The voters that run, but have not been reached for some seconds.</param>
public sealed record PeerReach(IReadOnlyList<string> Reached, IReadOnlyList<string> Blocked);
