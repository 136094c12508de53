namespace RestReplicas.Findings;

/// <summary>A result of one of a node's own checks. A check that holds has none.</summary>
/// <param name="Topic">The subject. For a warning, it is also the label of the metric.</param>
/// <param name="State"><c>warning</c>, <c>note</c>, <c>unknown</c> or <c>pending</c>.</param>
/// <param name="Detail">The problem and its remedy.</param>
public sealed record Finding(string Topic, string State, string Detail)
{
    /// <summary>The name of the check that the topic belongs to.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Check { get; init; }

    /// <summary>True for a warning that writes have stopped, or that data is lost; otherwise left out.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Critical { get; init; }

    /// <summary>The first part of <c>detail</c>: what is wrong. Left out if nothing was found.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Problem { get; init; }

    /// <summary>The rest of <c>detail</c>: the consequences, and what to do. Left out if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Advice { get; init; }

    /// <summary>The commands that the advice names; left out if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Commands { get; init; }

    /// <summary>Its effect, if any: <c>checks-location</c>, <c>holds-bootstrap</c> or <c>prevents-leading</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Effect { get; init; }

    /// <summary>The node that the finding is about; left out if that is the node that reports it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? About { get; init; }

    public CheckResult ToResult(params IReadOnlyList<string> nodes) => new(Check!, State, Detail, nodes)
    {
        Topic = Topic.Length > 0 ? Topic : null,
        Critical = Critical,
        Problem = Problem,
        Advice = Advice,
        Commands = Commands,
    };
}

/// <summary>The values of <see cref="Finding.Effect"/>. They are strings, so that a node can pass on a later release's values.</summary>
public static class Effects
{
    /// <summary>The node has no data, and no node bootstraps until it has looked at its backup location.</summary>
    public const string ChecksLocation = "checks-location";

    /// <summary>The node has no data, and no node bootstraps because of its backup location.</summary>
    public const string HoldsBootstrap = "holds-bootstrap";

    public const string PreventsLeading = "prevents-leading";
}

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

    public static string Of(Severity severity) => severity switch
    {
        Severity.Pending => Pending,
        Severity.Unknown => Unknown,
        Severity.Note => Note,
        _ => Warning,
    };
}
