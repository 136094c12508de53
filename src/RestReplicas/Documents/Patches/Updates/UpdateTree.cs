namespace RestReplicas.Documents.Patches.Updates;

/// <summary>
/// The operations of an update, arranged by their paths. No two of them reach the same value. So their order does not matter, and one pass
/// over a document applies them all.
/// </summary>
internal sealed class UpdateTree
{
    public OrderedDictionary<UpdateStep, UpdateTree> Branches { get; } = [];

    /// <summary>The operation whose path ends here; null if paths go on.</summary>
    public UpdateOperation? Operation { get; private set; }

    /// <summary>The kind that all branches have.</summary>
    public StepKind Kind => Branches.Count == 0 ? StepKind.Name : Branches.GetAt(0).Key.Kind;

    /// <summary>The earliest operation of a tree that is not empty.</summary>
    public UpdateOperation First => Operation ?? Branches.GetAt(0).Value.First;

    public IEnumerable<UpdateOperation> Operations =>
        Operation is null ? Branches.Values.SelectMany(branch => branch.Operations) : [Operation];

    private bool IsEmpty => Operation is null && Branches.Count == 0;

    /// <summary>Adds an operation and returns null, or returns an earlier operation that could reach the same value.</summary>
    public UpdateOperation? Add(UpdateOperation operation)
    {
        var tree = this;
        foreach (var step in operation.Path.Steps)
        {
            if (tree.Operation is not null || (!tree.IsEmpty && tree.Kind != step.Kind))
            {
                return tree.First;
            }

            tree.Branches.TryAdd(step, new());
            tree = tree.Branches[step];
        }

        if (!tree.IsEmpty)
        {
            return tree.First;
        }

        tree.Operation = operation;
        return null;
    }
}
