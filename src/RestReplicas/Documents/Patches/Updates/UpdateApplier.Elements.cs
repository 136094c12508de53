namespace RestReplicas.Documents.Patches.Updates;

// Follows $[] and $[name] into the elements of an array.
internal sealed partial class UpdateApplier
{
    private EditableValue ApplyToElements(UpdateTree tree, EditableValue array)
    {
        var selections = tree.Branches.Select(each => (Branch: each.Value, IsSelected: Select(array, each.Key.FilterName))).ToList();
        List<EditableMember> after = [.. MembersOf(array)];
        for (var position = 0; position < after.Count; position++)
        {
            var branches = selections.Where(each => each.IsSelected[position]).Select(each => each.Branch).ToList();
            var changed = ApplyBranches(tree, branches, after[position].Value);
            after[position] = after[position] with { Value = changed ?? NullElement.Value };
        }

        return WithElements(array, after);
    }

    private EditableValue? ApplyBranches(UpdateTree tree, List<UpdateTree> branches, EditableValue element)
    {
        if (branches.Count <= 1)
        {
            return branches is [var only] ? Apply(only, element, Way.Array) : element;
        }

        var operations = branches.SelectMany(branch => branch.Operations).ToList();
        work.Read(BytesPerMember * operations.Sum(operation => operation.Path.Steps.Count));
        var (merged, overlapping) = tree.Merge(operations);
        return overlapping is null ? Apply(merged, element, Way.Array) : Fail(overlapping, PatchErrorKind.Overlap);
    }

    /// <summary>
    /// Returns for each element whether it meets an array filter. The filter sees the element as a field with the filter's name.
    /// </summary>
    /// <param name="name">Null selects all elements.</param>
    private List<bool> Select(EditableValue array, string? name)
    {
        if (name is null)
        {
            return [.. MembersOf(array).Select(_ => true)];
        }

        var key = EditableValue.Quote(name);
        var holders = EditableValue.Of(JsonValueKind.Array, [.. MembersOf(array).Select(Hold)]);
        work.Read(holders.Size);
        return Test(EditableValue.Of(holders.ToBytes()), arrayFilters.ByName[name]);

        EditableMember Hold(EditableMember element) =>
            element with { Value = EditableValue.Of(JsonValueKind.Object, [new EditableMember(key, name, element.Value)]) };
    }
}
