namespace RestReplicas.Documents.Patches.Updates;

internal enum UpdateVerb
{
    Set,
    SetOnInsert,
    Unset,
    Increment,
    Multiply,
    Min,
    Max,

    /// <summary>Sets the new field of a <c>$rename</c>. An <see cref="Unset"/> removes the old one.</summary>
    Rename,
    Push,
    AddToSet,
    Pull,
    PullAll,
    PopFirst,
    PopLast,
}

/// <summary>The change that an update makes at one path.</summary>
/// <param name="Operator">The operator's name, for messages.</param>
/// <param name="Value">The operand. For <c>$push</c> and <c>$addToSet</c>, an array of the new elements.</param>
internal sealed record UpdateOperation(UpdateVerb Verb, string Operator, UpdatePath Path, EditableValue Value)
{
    /// <summary>The number of paths before this one in the update.</summary>
    public int Number { get; init; }

    /// <summary>The old field of a <c>$rename</c>.</summary>
    public UpdatePath? From { get; init; }

    /// <summary>The number of elements that a <c>$push</c> keeps: the first, or if it is negative, the last.</summary>
    public int Slice { get; init; } = int.MaxValue;

    /// <summary>The elements that a <c>$pull</c> removes.</summary>
    public CollatedFilter? Pulled { get; init; }

    /// <summary>The condition for the element that a <c>$</c> in the path stands for.</summary>
    public CollatedFilter? Matched { get; init; }
}
