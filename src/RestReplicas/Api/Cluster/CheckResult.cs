namespace RestReplicas.Api.Cluster;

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
    public override string ToString() => Nodes.Count == 0 ? Detail : $"{string.Join(", ", Nodes)}: {Detail}";
}
