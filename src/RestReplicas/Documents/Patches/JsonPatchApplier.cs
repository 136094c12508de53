using RestReplicas.Documents.Json;
using RestReplicas.Model.Json;
using RestReplicas.Model.Values;

namespace RestReplicas.Documents.Patches;

/// <summary>
/// Applies a JSON Patch. Checks the limits after every operation, so that repeated copies cannot exceed them even temporarily.
/// </summary>
/// <param name="maxDepth">The maximum number of levels. It must be small enough for recursion.</param>
public sealed class JsonPatchApplier(long maxBytes, int maxDepth, WorkBudget work)
{
    /// <summary>The cost of finding or changing a member of any object or array: as much as parsing this number of bytes.</summary>
    private const long BytesPerStep = 16;

    private PatchErrorKind _fault;
    private string _pointer = "";

    /// <summary>Returns the new value, which need not be an object, or the error.</summary>
    /// <exception cref="WorkBudgetException">The operations take too much work.</exception>
    public (EditableValue? Result, PatchError? Fault) Apply(EditableValue document, IReadOnlyList<PatchOperation> operations)
    {
        var result = document;
        for (var i = 0; i < operations.Count; i++)
        {
            _pointer = operations[i].Path.Text;
            if (ApplyOperation(operations[i], result) is not { } next)
            {
                return (null, new(_fault, i, JsonPointer.Shorten(_pointer)));
            }

            result = next;
        }

        return (result, null);
    }

    private static bool AreEqual(EditableValue found, EditableValue expected) =>
        found.Kind == expected.Kind && JsonEquality.AreEqual(found.IsEdited ? found.ToBytes() : found.Text.Span, expected.Text.Span);

    /// <summary>Returns null and sets <see cref="_fault"/> if the operation fails.</summary>
    private EditableValue? ApplyOperation(PatchOperation operation, EditableValue document)
    {
        var path = operation.Path;
        switch (operation.Verb)
        {
            case PatchVerb.Test:
                var found = Find(document, path);
                work.Read(found is null ? 0 : operation.Value!.Size + found.Size);
                if (found is null)
                {
                    return null;
                }

                return AreEqual(found, operation.Value!) ? document : Fail<EditableValue>(PatchErrorKind.TestFailed);
            case PatchVerb.Copy:
                return Find(document, operation.From!) is { } original ? Put(document, path, PatchVerb.Add, original) : null;
            case PatchVerb.Move:
                if (Find(document, operation.From!) is not { } moved)
                {
                    return null;
                }

                if (operation.From!.Text == path.Text)
                {
                    return document;
                }

                var without = Edit(document, operation.From.Tokens, PatchVerb.Remove, null)!;
                return Put(without, path, PatchVerb.Add, moved);
            case PatchVerb.Remove:
                return Edit(document, path.Tokens, PatchVerb.Remove, null);
            case PatchVerb.Increment:
                return Increment(document, path, operation);
            case PatchVerb.Fill:
                return Fill(document, operation);
            default:
                return Put(document, path, operation.Verb, operation.Value!);
        }
    }

    /// <summary>A missing member counts as 0. The object that gets it must exist, as for <c>add</c>.</summary>
    private EditableValue? Increment(EditableValue document, JsonPointer path, PatchOperation increment)
    {
        var found = Find(document, path);
        if (found is null && _fault != PatchErrorKind.NoSuchMember)
        {
            return null;
        }

        if (found is { Kind: not JsonValueKind.Number })
        {
            return Fail<EditableValue>(PatchErrorKind.NotANumber);
        }

        if (PatchValues.Add(found, increment.Value!, work) is not { } sum)
        {
            return Fail<EditableValue>(PatchErrorKind.NumberTooLong);
        }

        if (IsLess(sum, increment.Minimum) || IsLess(increment.Maximum, sum))
        {
            return Fail<EditableValue>(PatchErrorKind.TestFailed);
        }

        var verb = found is null ? PatchVerb.Add : PatchVerb.Replace;
        return Put(document, path, verb, sum);
    }

    private bool IsLess(EditableValue? number, EditableValue? other) =>
        number is not null && other is not null && PatchValues.Compare(number, other, Collation.Plain, work) < 0;

    /// <summary>Does nothing unless the path names a field of an object that exists.</summary>
    private EditableValue? Fill(EditableValue document, PatchOperation fill)
    {
        if (fill.Path.Tokens is not [.. var parent, var name] || Find(document, parent) is not { Kind: JsonValueKind.Object } owner)
        {
            return document;
        }

        var source = fill.From is { Tokens: [.., var otherName] } && Find(owner, [name]) is null ? otherName : name;
        var found = Find(owner, [source]);
        var kept = found is { Kind: JsonValueKind.Null } && fill.DropsNull ? null : found;
        if (kept is not null && source == name)
        {
            return document;
        }

        var without = found is null ? document : Edit(document, [.. parent, source], PatchVerb.Remove, null)!;
        return (kept ?? fill.Value) is { } value ? Put(without, fill.Path, PatchVerb.Add, value) : without;
    }

    private EditableValue? Put(EditableValue document, JsonPointer path, PatchVerb verb, EditableValue value)
    {
        work.Read(value.IsEdited ? value.Size : 0); // the work to compute its depth
        var edited = Edit(document, path.Tokens, verb, value);
        return edited switch
        {
            null => null,
            _ when edited.Size > maxBytes => Fail<EditableValue>(PatchErrorKind.TooLarge),
            _ when path.Tokens.Length + value.Depth > maxDepth => Fail<EditableValue>(PatchErrorKind.TooDeep),
            _ => edited,
        };
    }

    /// <summary>Edits the value at the path. Returns null and sets <see cref="_fault"/> if that is not possible.</summary>
    private EditableValue? Edit(EditableValue target, ReadOnlySpan<string> path, PatchVerb verb, EditableValue? value)
    {
        if (path.IsEmpty)
        {
            return value ?? Fail<EditableValue>(PatchErrorKind.WholeDocument);
        }

        var isLast = path.Length == 1;
        if (Locate(target, path[0], isLast && verb == PatchVerb.Add) is not { } at)
        {
            return null;
        }

        var isNew = at == target.Members.Count || (isLast && verb == PatchVerb.Add && target.Kind == JsonValueKind.Array);
        if (!isLast && (value = Edit(target.Members[at].Value, path[1..], verb, value)) is null)
        {
            return null;
        }

        work.Read(target.IsEdited ? 0 : target.Members.Count);
        if (isLast && verb == PatchVerb.Remove)
        {
            return target.RemoveAt(at);
        }

        var name = target.Kind == JsonValueKind.Object ? path[0] : null;
        return isNew ? target.Insert(at, name, value!) : target.Set(at, value!);
    }

    private EditableValue? Find(EditableValue document, JsonPointer pointer)
    {
        var found = Find(document, pointer.Tokens);
        if (found is null)
        {
            _pointer = pointer.Text;
        }

        return found;
    }

    private EditableValue? Find(EditableValue value, ReadOnlySpan<string> path)
    {
        foreach (var token in path)
        {
            if (Locate(value, token, adding: false) is not { } at)
            {
                return null;
            }

            value = value.Members[at].Value;
        }

        return value;
    }

    /// <summary>
    /// Returns the index of an existing or new member or element. If there is none, sets <see cref="_fault"/> and returns null.
    /// </summary>
    private int? Locate(EditableValue container, string token, bool adding)
    {
        if (container.IsContainer)
        {
            work.Read(container.UnreadBytes + BytesPerStep);
        }

        if (container.Kind == JsonValueKind.Object)
        {
            var at = container.Find(token);
            if (at >= 0)
            {
                return at;
            }

            return adding ? container.Members.Count : Fail<int?>(PatchErrorKind.NoSuchMember);
        }

        if (container.Kind != JsonValueKind.Array)
        {
            return Fail<int?>(PatchErrorKind.NotAContainer);
        }

        var end = container.Members.Count;
        if ((token == "-" ? end : JsonPointer.ReadIndex(token)) is not { } index)
        {
            return Fail<int?>(PatchErrorKind.NotAnIndex);
        }

        return index < end || (index == end && adding) ? index : Fail<int?>(PatchErrorKind.OutOfBounds);
    }

    private T? Fail<T>(PatchErrorKind fault)
    {
        _fault = fault;
        return default;
    }
}
