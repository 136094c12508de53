namespace RestReplicas.Findings;

/// <summary>A result of one of the cluster's checks.</summary>
/// <param name="Name">The check's name, such as <c>redis</c> or <c>peer-ports</c>.</param>
/// <param name="State">
/// <c>ok</c>, <c>warning</c>, <c>note</c> (a risk that may be intended), <c>unknown</c>, <c>pending</c> (unknown for some seconds), or
/// <c>off</c> (not configured).
/// </param>
/// <param name="Detail">The condition that holds, or the problem and its remedy.</param>
/// <param name="Nodes">The nodes that the result is about; empty if it is about the cluster.</param>
public sealed record CheckResult(string Name, string State, string Detail, IReadOnlyList<string> Nodes)
{
    /// <summary>The finding's subject; left out if nothing was found.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Topic { get; init; }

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

    public override string ToString() => Nodes.Count == 0 ? Detail : $"{string.Join(", ", Nodes)}: {Detail}";
}
