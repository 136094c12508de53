using RestReplicas.Model.Json;
using RestReplicas.Model.Values;

namespace RestReplicas.Documents.Patches.Updates;

/// <summary>
/// Applies an update to one document. This part follows the paths. Each method takes a value of the original document, or null for a
/// missing one, and returns what replaces it: the same instance if nothing changes.
/// </summary>
/// <param name="isNew">Whether an upsert is creating the document.</param>
internal sealed partial class UpdateApplier(
    EditableValue document, ArrayFilters arrayFilters, bool isNew, long maxBytes, Collation collation, WorkBudget work)
{
    /// <summary>The cost of visiting or adding a field or an element: as much as parsing this number of bytes.</summary>
    private const long BytesPerMember = 32;

    private static readonly EditableMember NullElement = new(Key: default, Name: null, EditableValue.Of("null"u8.ToArray()));

    private PatchError? _fault;

    /// <summary>The values that a path has led through so far.</summary>
    private enum Way
    {
        Objects,
        Array,

        /// <summary>A value that cannot have the next name, such as a string.</summary>
        Blocked,
    }

    /// <summary>Returns the new document, whose size and depth the caller checks, or the error.</summary>
    /// <exception cref="WorkBudgetException">The update takes too much work.</exception>
    public (EditableValue? Result, PatchError? Fault) Apply(UpdateTree tree)
    {
        var result = Apply(tree, document, Way.Objects);
        return _fault is null ? (result, null) : (null, _fault);
    }

    private EditableValue? Apply(UpdateTree tree, EditableValue? value, Way way)
    {
        work.Read(BytesPerMember);
        return tree switch
        {
            _ when _fault is not null => value,
            { Operation: { } operation } => ApplyOperation(operation, value, way),
            { Kind: StepKind.AllElements } when value is { Kind: JsonValueKind.Array } => ApplyToElements(tree, value),
            _ when value is { Kind: JsonValueKind.Array } => ApplyInArray(tree, value),
            { Kind: not StepKind.Name } => Fail(tree.First, PatchErrorKind.NotAnArray),
            _ => ApplyInObject(tree, value, value is { IsContainer: false } ? Way.Blocked : way),
        };
    }

    private EditableValue? ApplyInObject(UpdateTree tree, EditableValue? value, Way way)
    {
        var before = MembersOf(value);
        var after = new List<EditableMember>(before.Count);
        var present = new HashSet<UpdateTree>();
        foreach (var member in before)
        {
            var changed = member.Value;
            if (tree.Branches.TryGetValue(new UpdateStep(member.Name!), out var branch))
            {
                present.Add(branch);
                changed = Apply(branch, member.Value, way);
            }

            if (changed is not null)
            {
                after.Add(member with { Value = changed });
            }
        }

        foreach (var (step, branch) in tree.Branches)
        {
            if (!present.Contains(branch) && Apply(branch, value: null, way) is { } created)
            {
                work.Read(BytesPerMember + step.Name.Length);
                after.Add(new(EditableValue.Quote(step.Name), step.Name, created));
            }
        }

        return after.SequenceEqual(before) ? value : EditableValue.Of(JsonValueKind.Object, after);
    }

    private EditableValue? ApplyInArray(UpdateTree tree, EditableValue array)
    {
        List<EditableMember> after = [.. MembersOf(array)];
        foreach (var (step, branch) in tree.Branches)
        {
            if (step.Kind == StepKind.MatchedElement)
            {
                var matched = Test(array, branch.First.Matched!).IndexOf(true);
                if (matched < 0)
                {
                    return Fail(branch.First, PatchErrorKind.NoMatchingElement);
                }

                ApplyAt(branch, matched);
            }
            else if (FieldPath.IndexOf(step.Name) is { } position)
            {
                ApplyAt(branch, position);
            }
            else
            {
                Apply(branch, value: null, Way.Blocked);
            }
        }

        return WithElements(array, after);

        void ApplyAt(UpdateTree branch, int position)
        {
            var element = position < array.Members.Count ? array.Members[position].Value : null;
            var changed = Apply(branch, element, Way.Array);
            if (changed != element && TryPad(after, position, branch))
            {
                after[position] = changed is null ? NullElement : NullElement with { Value = changed };
            }
        }
    }

    /// <summary>Appends nulls until the array has the position.</summary>
    private bool TryPad(List<EditableMember> elements, int position, UpdateTree branch)
    {
        var missing = Math.Max(0, position + 1L - elements.Count);
        if (missing * NullElement.Value.Size > maxBytes)
        {
            Fail(branch.First, PatchErrorKind.TooLarge);
            return false;
        }

        work.Read(BytesPerMember * missing);
        elements.AddRange(Enumerable.Repeat(NullElement, (int)missing));
        return true;
    }

    private static EditableValue WithElements(EditableValue? array, List<EditableMember> elements) =>
        array is not null && elements.SequenceEqual(array.Members) ? array : EditableValue.Of(JsonValueKind.Array, elements);

    private IReadOnlyList<EditableMember> MembersOf(EditableValue? value)
    {
        if (value is not { IsContainer: true })
        {
            return [];
        }

        work.Read(value.UnreadBytes);
        work.Read(BytesPerMember * value.Members.Count);
        return value.Members;
    }

    /// <summary>Returns for each element whether it meets the filter.</summary>
    private List<bool> Test(EditableValue array, CollatedFilter filter)
    {
        using var evaluator = new FilterEvaluator { Budget = work };
        var results = evaluator.TestElements(filter[collation], array.Text.Span);
        return work.IsSpent ? throw new WorkBudgetException() : results;
    }

    private EditableValue? Fail(UpdateOperation operation, PatchErrorKind kind)
    {
        _fault ??= new(kind, operation.Number, operation.Path.Text) { Operator = operation.Operator };
        return null;
    }
}
