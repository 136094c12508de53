using System.Diagnostics.CodeAnalysis;
using RestReplicas.Documents.Json;
using RestReplicas.Model.Json;

namespace RestReplicas.Documents.Patches.Updates;

/// <summary>Parses one update.</summary>
/// <param name="where">The request's filters, for <c>$</c>.</param>
internal sealed partial class UpdateParser(DocumentOptions limits, IReadOnlyList<Filter> where, ArrayFilters arrayFilters)
{
    private const string Rule = """An update is an object of operators: {"$set": {"status": "paid"}, "$inc": {"total": 1}}.""";

    private static readonly OrderedDictionary<string, UpdateVerb> Verbs = new(StringComparer.Ordinal)
    {
        ["$set"] = UpdateVerb.Set,
        ["$unset"] = UpdateVerb.Unset,
        ["$inc"] = UpdateVerb.Increment,
        ["$mul"] = UpdateVerb.Multiply,
        ["$min"] = UpdateVerb.Min,
        ["$max"] = UpdateVerb.Max,
        ["$rename"] = UpdateVerb.Rename,
        ["$push"] = UpdateVerb.Push,
        ["$addToSet"] = UpdateVerb.AddToSet,
        ["$pull"] = UpdateVerb.Pull,
        ["$pullAll"] = UpdateVerb.PullAll,
        ["$pop"] = UpdateVerb.PopLast,
        ["$setOnInsert"] = UpdateVerb.SetOnInsert,
    };

    private readonly UpdateTree _tree = new();
    private readonly Dictionary<FieldPath, CollatedFilter> _conditionsOfArrays = [];
    private JsonFilter? _pulled;
    private Preparation _preparation = Preparation.None;
    private int _operations;

    /// <param name="path">JSON Pointer to the update in the request body.</param>
    /// <returns>The operations, the conditions of <c>$pull</c>, if there are any, and what comes before the operations.</returns>
    /// <exception cref="RefusedException">The update is not valid.</exception>
    public (UpdateTree Tree, JsonFilter? Pulled, Preparation Preparation) Parse(ReadOnlyMemory<byte> json, string path)
    {
        var whole = new Part("", EditableValue.Of(json), path);
        var operators = whole.Fields(most: Verbs.Count + Preparation.Operators.Length + 1);
        whole.Require(operators.Count > 0, Rule);
        operators.ForEach(ReadOperator);
        var used = _tree.Operations.SelectMany(operation => operation.Path.FilterNames);
        if (arrayFilters.ByName.Keys.Except(used).FirstOrDefault() is { } unused)
        {
            throw whole.Refusal($"No path uses the array filter '{unused}'. Write it as in lines.$[{unused}].count, or leave it out.");
        }

        return (_tree, _pulled, _preparation);
    }

    private static UpdatePath ReadPath(string text, Part part) => UpdatePath.Parse(text, out var error) ?? throw part.Refusal(error);

    private static UpdateOperation ReadElements(UpdateOperation operation, Part operand)
    {
        var isObject = operand.Value.Kind == JsonValueKind.Object;
        if (!isObject || !operand.Value.Members.Any(member => member.Name is "$each" or "$slice" or "$sort" or "$position"))
        {
            return operation with { Value = EditableValue.Of(JsonValueKind.Array, [new(Key: default, Name: null, operand.Value)]) };
        }

        string[] known = operation.Verb == UpdateVerb.Push ? ["$each", "$slice"] : ["$each"];
        var modifiers = operand.Fields(most: known.Length + 1);
        if (modifiers.Find(modifier => !known.Contains(modifier.Name)) is { } unknown)
        {
            throw unknown.Refusal($"{unknown.ShortName} is not supported here. {operation.Operator} takes {string.Join(" and ", known)}.");
        }

        var each = operand.Value["$each"];
        operand.Require(each is { Kind: JsonValueKind.Array }, """The new elements are an array in $each: {"$each": ["a", "b"]}.""");
        var slice = modifiers.Find(modifier => modifier.Name == "$slice");
        return operation with { Value = each, Slice = slice is null ? int.MaxValue : ReadSlice(slice) };
    }

    private static int ReadSlice(Part slice) =>
        long.TryParse(slice.Value.Text.Span, NumberStyles.Float, CultureInfo.InvariantCulture, out var count)
            ? (int)Math.Clamp(count, -int.MaxValue, int.MaxValue)
            : throw slice.Refusal("$slice takes a whole number: 10 keeps the first ten elements, and -10 the last ten.");

    private static UpdateVerb ReadEnd(Part pop)
    {
        var isWhole = long.TryParse(pop.Value.Text.Span, NumberStyles.Float, CultureInfo.InvariantCulture, out var end);
        pop.Require(isWhole && end is 1 or -1, "$pop takes 1 to remove the last element, or -1 to remove the first.");
        return end == 1 ? UpdateVerb.PopLast : UpdateVerb.PopFirst;
    }

    private void ReadOperator(Part group)
    {
        if (Preparation.Operators.Contains(group.Name))
        {
            _preparation = ReadPreparation(group);
            return;
        }

        if (!Verbs.TryGetValue(group.Name, out var verb))
        {
            throw group.Refusal(group.Name.StartsWith('$')
                ? $"The operator {group.ShortName} is not supported. An update takes {string.Join(", ", Verbs.Keys)}."
                : $"The field '{group.ShortName}' belongs inside an operator. {Rule}");
        }

        group.Require(group.Value.Kind == JsonValueKind.Object, $$$"""{{{group.Name}}} takes an object of paths: {"address.city": …}.""");
        var operands = group.Fields(most: limits.MaxPatchOperations + 1);
        group.Require(
            _operations + operands.Count <= limits.MaxPatchOperations,
            $"An update has at most {limits.MaxPatchOperations} paths here (Documents:MaxPatchOperations).");
        var pulled = verb == UpdateVerb.Pull ? ReadPulled(group) : null;
        foreach (var (i, operand) in operands.Index())
        {
            var path = ReadPath(operand.Name, operand);
            if (path.FilterNames.FirstOrDefault(name => !arrayFilters.ByName.ContainsKey(name)) is { } unknown)
            {
                throw operand.Refusal(
                    $"$[{unknown}] needs 'arrayFilters' beside 'update', in the body of _update, _patch or a batch's operation: "
                    + $$"""[{"{{unknown}}.count": 1}].""");
            }

            var operation = new UpdateOperation(verb, group.Name, path, operand.Value) { Number = _operations++, Pulled = pulled?[i] };
            Add(ReadOperand(operation, operand) with { Matched = FindCondition(path, operand) }, operand);
        }
    }

    private List<CollatedFilter> ReadPulled(Part pull)
    {
        _pulled = JsonFilter.ParseForElements(pull.Value.Text.Span, out var error)
            ?? throw (pull with { Pointer = pull.Pointer + error!.Place }).Refusal(error.Detail);
        return [.. _pulled.Filter.Conjuncts.Select(filter => new CollatedFilter(filter))];
    }

    private UpdateOperation ReadOperand(UpdateOperation operation, Part operand)
    {
        switch (operation.Verb)
        {
            case UpdateVerb.Increment or UpdateVerb.Multiply:
                operand.Require(operand.Value.Kind == JsonValueKind.Number, $"{operation.Operator} takes a number, without quotes: -0.5.");
                operand.Require(
                    new ExactNumber(operand.Value.Text).CanBeAdded,
                    $"{operation.Operator} takes up to {ExactNumber.MaxAddedDigits} digits before and after the point, when written out.");
                return operation;
            case UpdateVerb.Min or UpdateVerb.Max:
                operand.Require(!operand.Value.IsContainer, $"{operation.Operator} takes a number, a string, true, false or null.");
                return operation;
            case UpdateVerb.Push or UpdateVerb.AddToSet:
                return ReadElements(operation, operand);
            case UpdateVerb.PullAll:
                operand.Require(operand.Value.Kind == JsonValueKind.Array, """$pullAll takes an array of values: {"tags": ["a", "b"]}.""");
                return operation;
            case UpdateVerb.PopLast:
                return operation with { Verb = ReadEnd(operand) };
            case UpdateVerb.Rename:
                operand.Require(operand.Value.Kind == JsonValueKind.String, """$rename takes the new path as a string: {"zip": "code"}.""");
                var target = ReadPath(JsonElement.Parse(operand.Value.Text.Span).GetString()!, operand);
                operand.Require(target.HasOnlyNames && operation.Path.HasOnlyNames, "$rename does not work inside arrays.");
                Add(operation with { Verb = UpdateVerb.Unset }, operand);
                return operation with { Path = target, From = operation.Path };
            default:
                return operation;
        }
    }

    private CollatedFilter? FindCondition(UpdatePath path, Part operand)
    {
        if (path.MatchedArray is not { } names)
        {
            return null;
        }

        var array = FieldPath.Of(names);
        if (_conditionsOfArrays.TryGetValue(array, out var known))
        {
            return known;
        }

        var condition = ElementCondition.Find(where, names);
        operand.Require(
            condition is not null,
            $"$ needs a filter with exactly one condition on '{array}' that is not negated. Put conditions that the same element must "
            + "meet into one $elemMatch. Or write a position, $[] for all elements, or $[name] with 'arrayFilters'.");
        return _conditionsOfArrays[array] = new CollatedFilter(condition);
    }

    private void Add(UpdateOperation operation, Part operand)
    {
        if (_tree.Add(operation) is { } other)
        {
            throw operand.Refusal(
                $"{operation.Operator} of '{operation.Path.Text}' conflicts with {other.Operator} of '{other.Path.Text}'. An update "
                + "changes each value once, and selects the elements of an array in one way: by position, with $, or with $[…].");
        }
    }

    public sealed class RefusedException(ValidationError fault) : Exception(fault.Detail)
    {
        public ValidationError Fault => fault;
    }

    /// <summary>A value in the update, with its name and its place in the request body.</summary>
    private sealed record Part(string Name, EditableValue Value, string Pointer)
    {
        public string ShortName => Wording.Shorten(Encoding.UTF8.GetBytes(Name));

        /// <summary>Returns the first fields of an object, and nothing for other values.</summary>
        public List<Part> Fields(int most)
        {
            using var tree = JsonTree.ParseTop(Value.Text, most);
            var names = Value.Kind == JsonValueKind.Object ? tree.ChildrenOf(JsonTree.Root).ToList() : [];
            return names.ConvertAll(name => Field(tree.StringOf(name), tree.SliceOf(name + 1)));
        }

        public void Require([DoesNotReturnIf(false)] bool isValid, string detail)
        {
            if (!isValid)
            {
                throw Refusal(detail);
            }
        }

        public RefusedException Refusal(string detail) =>
            new(new ValidationError(detail, new JsonSlice(Value.Text, Value.Depth), JsonPointer.Shorten(Pointer)));

        private Part Field(string name, JsonSlice value) => new(name, EditableValue.Of(value), $"{Pointer}/{JsonPointer.Escape(name)}");
    }
}
