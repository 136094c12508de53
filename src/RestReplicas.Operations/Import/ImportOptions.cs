using RestReplicas.Operations.Connections;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import;

/// <summary>The validated options of <c>import</c>.</summary>
/// <param name="Node">Null only with <paramref name="DryRun"/>.</param>
/// <param name="Collection">Null: the input names the collections.</param>
/// <param name="Replace">Whether existing documents with other content are replaced.</param>
/// <param name="Strict">Whether the first broken line ends the import.</param>
internal sealed record ImportOptions(
    IReadOnlyList<string> Files,
    Uri? Node,
    string? Collection,
    InputOptions Read,
    bool Replace,
    bool Strict,
    bool DryRun,
    ClusterCredentials Credentials)
{
    /// <summary>The answer to the question of <see cref="EarlierImport"/>.</summary>
    public bool Append { get; init; }
}
