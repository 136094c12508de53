using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;
using RestReplicas.Client.Members;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Updates;

/// <summary>
/// Completes the document that an upsert creates. The cluster makes it of the filter's equalities and the operators alone, but it needs
/// all fields that its type writes: for the schema, for indexes, and for initializers that are not constant.
/// </summary>
internal sealed class Upsert
{
    private readonly List<UpdateOperation> _equalities = [];

    public Upsert(QueryParts query, TypedUpdate update)
    {
        if (update.Operations.Any(operation => operation.Operator is UpdateOperator.Rename or UpdateOperator.InElements))
        {
            throw new NotSupportedException(
                "An upsert cannot rename a field, or modify elements. Nothing was changed. Do that with an update of its own.");
        }

        Filter = Condition.And(query.Predicate.Conjuncts().Select(AddCondition));
        Initial = Complete(query.Document, initial: null, [.. _equalities, .. update.Operations]);
    }

    /// <summary>The query's filter, with equalities in the form from which the cluster takes values.</summary>
    public Condition Filter { get; }

    public IEnumerable<StoredMember> Compared => _equalities.Select(equality => equality.Target);

    /// <summary>The JSON with which a new document begins: the fields that nothing sets, and those that operators start from.</summary>
    public string Initial { get; }

    private static IEnumerable<Part> PartsOf(StoredMember owner, List<UpdateOperation> changes)
    {
        var depth = owner.Names.Count;
        return changes.GroupBy(change => change.Target.Names[depth]).Select(group => new Part(Outermost(group.First().Target), [.. group]));

        StoredMember Outermost(StoredMember member) => member.Parent!.Names.Count == depth ? member : Outermost(member.Parent);
    }

    /// <summary>Reads an object from the values that are known, and returns the JSON that its type writes.</summary>
    private static string Create(StoredMember owner, List<UpdateOperation> changes)
    {
        if (owner.Kind != JsonTypeInfoKind.Object)
        {
            return "{}";
        }

        var known = PartsOf(owner, changes).Where(part => part.Own?.ReadsValue == false || part.Member.Property!.IsRequired);
        var json = $"{{{string.Join(',', known.Select(part => $"{JsonText.Quote(part.Name)}:{FirstValueOf(part)}"))}}}";
        try
        {
            return owner.WriteToStore(owner.Read(json));
        }
        catch (Exception error) when (error is not (OutOfMemoryException or NotSupportedException)) // whatever a constructor throws
        {
            throw new InvalidOperationException(
                $"The upsert cannot create a {owner.ValueType.Name}, so nothing was changed. Give the missing values with SetOnInsert. "
                + error.Message,
                error);
        }
    }

    private static string FirstValueOf(Part part) => part.Own?.Operator switch
    {
        null => Create(part.Member, part.Changes),
        UpdateOperator.Inc => "0",
        UpdateOperator.Push or UpdateOperator.AddToSet or UpdateOperator.Pull => "[]",
        _ => part.Own.Operand,
    };

    private static bool NeedsSeed(UpdateOperation operation, string initial) => operation.Operator switch
    {
        // A default of 0 is no lowest price.
        UpdateOperator.Min or UpdateOperator.Max when initial == operation.Target.Write(operation.Target.Default) => false,
        UpdateOperator.Unset or UpdateOperator.Pull => initial != "null", // these create neither the field nor its parents
        _ => operation.ReadsValue && !operation.TakesMissingFor(initial),
    };

    private Condition AddCondition(Condition condition)
    {
        var equality = condition switch
        {
            Comparison { Test.Values: [var value], Member: var member } =>
                new FieldTest(member.Path, FilterOperator.Eq, member.Write(value)),
            Comparison { Test.Stored: FieldTest { Operator: FilterOperator.Ieq } test } => test,
            _ => null,
        };
        if (equality is null)
        {
            return Matches.Certain(condition);
        }

        _equalities.Add(new(UpdateOperator.SetOnInsert, ((Comparison)condition).Member, equality.Operand));
        return equality;
    }

    /// <param name="initial">The owner's initial value as JSON; null if there is no initializer.</param>
    private static string Complete(StoredMember owner, string? initial, List<UpdateOperation> changes)
    {
        var parts = PartsOf(owner, changes).ToList();
        var hasSubtypes = owner.Contract?.PolymorphismOptions is not null || parts.Exists(part => part.Member.Parent!.CastTest is not null);
        if (hasSubtypes || owner.Kind == JsonTypeInfoKind.Enumerable)
        {
            throw new NotSupportedException(
                $"An upsert cannot create a {owner.ValueType.Name} from parts, because it is a list or has derived types. "
                + "Nothing was changed. Set the whole value, or create the document with AddAsync.");
        }

        using var json = JsonDocument.Parse(initial is null or "null" ? Create(owner, changes) : initial);
        var others = json.RootElement.EnumerateObject().Where(field => !parts.Exists(part => part.Name == field.Name));
        var fields = others.Select(field => $"{JsonText.Quote(field.Name)}:{field.Value.GetRawText()}").ToList();
        foreach (var part in parts)
        {
            var value = json.RootElement.TryGetProperty(part.Name, out var field) ? field.GetRawText() : null;
            if (StartOf(part, value) is { } start)
            {
                fields.Add($"{JsonText.Quote(part.Name)}:{start}");
            }
        }

        return $"{{{string.Join(',', fields)}}}";
    }

    /// <summary>Returns the value that a changed field begins with; null if it begins missing.</summary>
    /// <param name="initial">The JSON that the type writes for a new object; null if it leaves the field out.</param>
    private static string? StartOf(Part part, string? initial)
    {
        if (part.Own is null)
        {
            return Complete(part.Member, initial, part.Changes) is not "{}" and var inner ? inner : null;
        }

        initial ??= part.Own.ReadsValue ? part.Member.Write(part.Member.Default) : null;
        if (part.Own.Operator == UpdateOperator.Inc && NumberLimits.Of(part.Member.ValueType) is { } limits
            && !limits.Contain(NumberLimits.Parse(initial is null or "null" ? "0" : initial) + NumberLimits.Parse(part.Own.Operand)))
        {
            throw new NotSupportedException(
                $"In a new document, '{part.Member.Path}' would not fit {part.Member.ValueType.Name}. Nothing was changed. "
                + "Send this increment without upsert.");
        }

        return initial is not null && NeedsSeed(part.Own, initial) ? initial : null;
    }

    /// <summary>A field of an object, and the changes of that field or inside it.</summary>
    private sealed record Part(StoredMember Member, List<UpdateOperation> Changes)
    {
        public string Name => Member.Names[^1];

        /// <summary>The first change of the whole field; null if there is none.</summary>
        public UpdateOperation? Own => Changes.Find(change => change.Target.Names.Count == Member.Names.Count);
    }
}
