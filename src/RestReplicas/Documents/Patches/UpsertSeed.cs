using RestReplicas.Documents.Json;
using RestReplicas.Documents.Patches.Updates;
using RestReplicas.Model.Json;

namespace RestReplicas.Documents.Patches;

/// <summary>The document that consists of a filter's equalities. An upsert applies its update to it.</summary>
/// <param name="IgnoresCase">Whether one of the equalities is <c>$ieq</c>.</param>
public sealed record UpsertSeed(ReadOnlyMemory<byte> Document, bool IgnoresCase)
{
    public static UpsertSeed Empty { get; } = new("{}"u8.ToArray(), IgnoresCase: false);

    private UpdateTree Equalities { get; init; } = new();

    /// <summary>The limits of a filter bound the work for its seed.</summary>
    private static WorkBudget Unlimited => new(long.MaxValue);

    /// <param name="where">A valid filter in JSON; empty if there is none.</param>
    /// <param name="path">JSON Pointer to the filter in the request body.</param>
    public static (UpsertSeed? Seed, ValidationError? Fault) Read(ReadOnlyMemory<byte> where, string path, DocumentOptions limits)
    {
        var tree = new UpdateTree();
        List<UpdateOperation> equalities = where.IsEmpty ? [] : [.. EqualitiesOf(EditableValue.Of(where))];
        foreach (var equality in equalities)
        {
            if (tree.Add(equality) is { } other)
            {
                return Refuse(
                    $"An upsert makes its document from the filter, whose values for '{other.Path.Text}' and '{equality.Path.Text}' "
                    + "overlap. Give each field one value. For a condition on an array's elements, use $elemMatch.");
            }
        }

        var seed = new UpsertSeed(Empty.Document, equalities.Exists(equality => equality.Operator == "$ieq")) { Equalities = tree };
        var (document, _) = seed.ApplyTo(EditableValue.Of(Empty.Document), limits, Unlimited);
        return document is null
            ? Refuse("An upsert makes its document from the filter, whose values exceed Documents:MaxBytes or Documents:MaxDepth.")
            : (seed with { Document = document }, null);

        (UpsertSeed?, ValidationError?) Refuse(string detail) => (null, new(detail, new JsonSlice(where, Depth: 0), path));
    }

    /// <summary>Returns a document in which the equalities hold, or the error.</summary>
    internal (byte[]? Body, PatchError? Fault) ApplyTo(EditableValue document, DocumentOptions limits, WorkBudget work) =>
        new Patch.Update(Equalities, pulled: null, ArrayFilters.None, Preparation.None)
            .Apply(document.Text, limits, Collations.Newest, work); // $set compares nothing

    private static bool IsOneValue(EditableValue list) =>
        list.Members.DistinctBy(element => PatchValues.KeyOf(element.Value, Collations.Newest, Unlimited), ValueKey.Comparer).Count() == 1;

    private static IEnumerable<UpdateOperation> EqualitiesOf(EditableValue filter) => filter.Members.SelectMany(member => member switch
    {
        { Name: "$and" } or { Name: "$or", Value.Members.Count: 1 } => member.Value.Members.SelectMany(part => EqualitiesOf(part.Value)),
        { Name: ['$' or '.', ..] } => [],
        _ => EqualitiesOf(member.Name!, member.Value),
    });

    private static IEnumerable<UpdateOperation> EqualitiesOf(string field, EditableValue condition)
    {
        var path = new UpdatePath(field, [.. FieldPath.ParseWithoutBrackets(field, out _)!.Names.Select(name => new UpdateStep(name))]);
        var tests = HasOperators(condition) ? condition.Members : [new(Key: default, "$eq", condition)];
        return tests.SelectMany(ValuesOf, (test, value) => new UpdateOperation(UpdateVerb.Set, test.Name!, path, value));
    }

    private static IEnumerable<EditableValue> ValuesOf(EditableMember test) => test switch
    {
        { Name: "$eq" or "$ieq" } => [test.Value],
        { Name: "$in" } when IsOneValue(test.Value) => [test.Value.Members[0].Value],
        { Name: "$all" } => test.Value.Members.Select(element => element.Value).Where(value => !HasOperators(value)),
        _ => [],
    };

    private static bool HasOperators(EditableValue value) => value is { Kind: JsonValueKind.Object, Members: [{ Name: ['$', ..] }, ..] };
}
