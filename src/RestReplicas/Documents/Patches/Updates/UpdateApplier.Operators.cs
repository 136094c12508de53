namespace RestReplicas.Documents.Patches.Updates;

// Changes the value at the end of a path.
internal sealed partial class UpdateApplier
{
    private EditableValue? ApplyOperation(UpdateOperation operation, EditableValue? value, Way way) => operation.Verb switch
    {
        UpdateVerb.Unset => null,
        UpdateVerb.SetOnInsert when !isNew => value,
        UpdateVerb.Rename => FindRenamed(operation with { Path = operation.From! }) is { } moved ? Move(operation, moved, way) : value,
        _ when way == Way.Blocked => Fail(operation, PatchErrorKind.NotAContainer),
        UpdateVerb.Set or UpdateVerb.SetOnInsert => operation.Value,
        UpdateVerb.Increment or UpdateVerb.Multiply when value is { Kind: not JsonValueKind.Number } =>
            Fail(operation, PatchErrorKind.NotANumber),
        UpdateVerb.Increment => PatchValues.Add(value, operation.Value, work) ?? Fail(operation, PatchErrorKind.NumberTooLong),
        UpdateVerb.Multiply => PatchValues.Multiply(value, operation.Value, work) ?? Fail(operation, PatchErrorKind.NumberTooLong),
        UpdateVerb.Min => value is null || PatchValues.Compare(operation.Value, value, collation, work) < 0 ? operation.Value : value,
        UpdateVerb.Max => value is null || PatchValues.Compare(operation.Value, value, collation, work) > 0 ? operation.Value : value,
        _ when value is { Kind: not JsonValueKind.Array } => Fail(operation, PatchErrorKind.NotAnArray),
        UpdateVerb.Push => Push(operation, value),
        UpdateVerb.AddToSet => AddToSet(operation, value),
        _ when value is null => null,
        UpdateVerb.Pull => Pull(operation, value),
        UpdateVerb.PullAll => PullAll(operation, value),
        UpdateVerb.PopFirst => WithElements(value, [.. MembersOf(value).Skip(1)]),
        UpdateVerb.PopLast => WithElements(value, [.. MembersOf(value).SkipLast(1)]),
        _ => throw new InvariantBrokenException("an update's operator is of a known kind"),
    };

    private EditableValue Push(UpdateOperation push, EditableValue? array)
    {
        var all = MembersOf(array).Concat(MembersOf(push.Value));
        return WithElements(array, [.. push.Slice < 0 ? all.TakeLast(-push.Slice) : all.Take(push.Slice)]);
    }

    private EditableValue AddToSet(UpdateOperation add, EditableValue? array)
    {
        List<EditableMember> elements = [.. MembersOf(array)];
        var present = elements.Select(element => KeyOf(element)).ToHashSet(ValueKey.Comparer);
        foreach (var element in MembersOf(add.Value))
        {
            if (present.Add(KeyOf(element)))
            {
                elements.Add(element);
            }
        }

        return WithElements(array, elements);
    }

    private EditableValue Pull(UpdateOperation pull, EditableValue array)
    {
        var isPulled = Test(array, pull.Pulled!);
        return WithElements(array, [.. MembersOf(array).Where((_, position) => !isPulled[position])]);
    }

    private EditableValue PullAll(UpdateOperation pull, EditableValue array)
    {
        var pulled = MembersOf(pull.Value).Select(element => KeyOf(element)).ToHashSet(ValueKey.Comparer);
        return WithElements(array, [.. MembersOf(array).Where(element => !pulled.Contains(KeyOf(element)))]);
    }

    private byte[] KeyOf(EditableMember element) => PatchValues.KeyOf(element.Value, collation, work);

    /// <summary>Returns the value at the operation's path; null if it is missing, or cannot be moved.</summary>
    private EditableValue? FindRenamed(UpdateOperation source)
    {
        var value = document;
        var way = Way.Objects;
        foreach (var (name, _) in source.Path.Steps)
        {
            work.Read(BytesPerMember + (value.IsContainer ? value.UnreadBytes : 0));
            if (value.Kind == JsonValueKind.Object)
            {
                value = value[name];
            }
            else if (value.Kind == JsonValueKind.Array && FieldPath.IndexOf(name) is { } position)
            {
                value = value.Members.ElementAtOrDefault(position).Value;
                way = Way.Array;
            }
            else
            {
                return Fail(source, value.IsContainer ? PatchErrorKind.InsideArray : PatchErrorKind.NotAContainer);
            }

            if (value is null)
            {
                return null;
            }
        }

        return Move(source, value, way);
    }

    /// <summary>Returns the value if a <c>$rename</c> may take that way.</summary>
    private EditableValue? Move(UpdateOperation rename, EditableValue value, Way way) => way switch
    {
        Way.Objects => value,
        Way.Array => Fail(rename, PatchErrorKind.InsideArray),
        _ => Fail(rename, PatchErrorKind.NotAContainer),
    };
}
