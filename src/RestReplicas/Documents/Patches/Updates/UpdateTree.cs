namespace RestReplicas.Documents.Patches.Updates;

/// <summary>
/// The operations of an update, arranged by their paths. No two of them reach the same value. So their order does not matter, and one pass
/// over a document applies them all.
/// </summary>
/// <remarks>Only paths with different array filters can meet. <see cref="Merge"/> finds that out for an element.</remarks>
/// <param name="depth">The number of steps that lead here.</param>
internal sealed class UpdateTree(int depth = 0)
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
        foreach (var (before, step) in operation.Path.Steps.Index().Skip(depth))
        {
            if (tree.Operation is not null || (!tree.IsEmpty && tree.Kind != step.Kind))
            {
                return tree.First;
            }

            tree.Branches.TryAdd(step, new UpdateTree(before + 1));
            tree = tree.Branches[step];
        }

        if (!tree.IsEmpty)
        {
            return tree.First;
        }

        tree.Operation = operation;
        return null;
    }

    /// <summary>Combines operations of several branches into one branch. Also returns an operation that overlaps another, if any.</summary>
    public (UpdateTree Merged, UpdateOperation? Overlapping) Merge(IEnumerable<UpdateOperation> ofBranches)
    {
        var merged = new UpdateTree(depth + 1);
        return (merged, ofBranches.Select(merged.Add).FirstOrDefault(earlier => earlier is not null));
    }
}
