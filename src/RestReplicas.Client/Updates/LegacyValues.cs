using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;
using RestReplicas.Client.Patches;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Updates;

/// <summary>
/// The stored forms for which an update's operators would give another result than C#, such as a missing field that reads as 100. The
/// leader converts most of them in the same write, and refuses the others.
/// </summary>
internal sealed class LegacyValues
{
    private const string WriteAgain = "Write it again with UpdateAsync(id, d => d).";

    private readonly List<Fill> _fills = [];
    private readonly List<Obstacle> _obstacles = [];
    private readonly HashSet<string> _containers = [];

    /// <param name="compared">The members that an upsert compares with a value. In the cluster, a missing field equals no value.</param>
    public LegacyValues(TypedUpdate update, IEnumerable<StoredMember> compared)
    {
        foreach (var field in compared.SelectMany(member => member.Fields))
        {
            AddFill(field, InitialValueOf(field));
        }

        foreach (var operation in update.Operations.Where(operation => operation.Operator != UpdateOperator.SetOnInsert))
        {
            AddContainer(operation.Target.Parent!);
            AddTarget(operation);
        }
    }

    /// <summary>The documents that need a conversion, or that are refused.</summary>
    public Condition Unfit => Or(_fills.Select(fill => fill.Documents).Concat(_obstacles.Select(obstacle => obstacle.Documents)));

    /// <summary>The operators <c>$fill</c> and <c>$require</c>, as fields of an update.</summary>
    public IEnumerable<string> Operators
    {
        get
        {
            if (_fills.Count > 0)
            {
                yield return $"\"$fill\":[{string.Join(',', _fills.Select(fill => fill.Json).Distinct())}]";
            }

            if (_obstacles.Count > 0)
            {
                yield return $"\"$require\":[{string.Join(',', _obstacles.Select(obstacle => WhereJson.Write(Not(obstacle.Documents))))}]";
            }
        }
    }

    /// <summary>Returns the rest of a sentence about the refused document, and advice; null if the refusal has another reason.</summary>
    public string? FindReason(ReplicaStoreException refusal) =>
        refusal.Details?.UnmetRequirement is { } number ? _obstacles.ElementAtOrDefault(number)?.Reason : null;

    private static string? InitialValueOf(StoredMember field) =>
        Absence.Of(field, field) is { HasValue: true } absence ? field.Write(absence.Value) : null;

    private void AddTarget(UpdateOperation operation)
    {
        var target = operation.Target;
        if (target.IsElement)
        {
            Refuse(Not(FieldTest.Exists(target.Path)), $"has no element '{target.Path}'. Append it first.");
        }

        if (operation.Operator == UpdateOperator.Rename && target.Property is not null)
        {
            AddFill(target, value: null);
        }

        if (operation.Elements is not null)
        {
            AddContainer(target);
            const string Element = "with a null, an earlier form, or a sum that would not fit";
            Refuse(operation.Undecided, $"has an element in '{target.Path}' {Element}. Change it with UpdateAsync.");
        }

        if (!operation.ReadsValue)
        {
            return;
        }

        AddValue(target, operation.TakesMissingFor);
        Refuse(operation.Undecided, $"has an element in '{target.Path}' whose stored form the condition cannot test. {WriteAgain}");
        if (operation.Operator != UpdateOperator.Max)
        {
            AddNull(target);
        }

        if (target.IsPlainNumber)
        {
            Refuse(FieldTest.HasType(target.Path, "string"), $"has the number '{target.Path}' as a string. {WriteAgain}");
        }

        if (operation.Operator == UpdateOperator.Inc && NumberLimits.Of(target.ValueType) is { } limits)
        {
            var exceeded = limits.AreExceeded(target, NumberLimits.Parse(operation.Operand));
            Refuse(exceeded, $"would get a number in '{target.Path}' that does not fit {target.ValueType.Name}.");
        }
    }

    /// <summary>
    /// Adds the forms of a parent. The cluster creates a missing parent as an empty object, which suits only a dictionary.
    /// </summary>
    private void AddContainer(StoredMember container)
    {
        Refuse(Not(container.CastTest ?? True), $"has another type than {container.Type.Name} at '{container.Path}'.");
        if (container.IsDocument || !_containers.Add(container.Path))
        {
            return;
        }

        var isCreated = container is { Kind: JsonTypeInfoKind.Dictionary, IsElement: false };
        AddContainer(container.Parent!);
        AddValue(container, initial => isCreated && initial == "{}");
        if (isCreated)
        {
            AddNull(container);
            return;
        }

        var type = container.Kind == JsonTypeInfoKind.Enumerable ? "array" : "object";
        Refuse(Not(FieldTest.HasType(container.Path, type)), $"has no {type} at '{container.Path}'. Set it first.");
    }

    /// <param name="isImplied">Tells whether the cluster treats a missing field like this JSON.</param>
    private void AddValue(StoredMember member, Func<string, bool> isImplied)
    {
        if (member.Property is null)
        {
            return;
        }

        var absence = Absence.Of(member, member);
        var initial = absence.HasValue ? member.Write(absence.Value) : null;
        AddFill(member, initial is null || isImplied(initial) ? null : initial);
        if (!absence.IsKnown)
        {
            Refuse(absence.Documents, $"lacks '{member.Path}', and its type gives it no constant value. Set it first.");
        }
    }

    private void AddFill(StoredMember field, string? value)
    {
        if (new Fill(field, value) is { IsNeeded: true } fill)
        {
            _fills.Add(fill);
        }

        Refuse(field.IsRespelled, $"has '{field.Path}' also under the name '{field.OtherName}'. {WriteAgain}");
    }

    /// <summary>Removes a stored null if it reads like a missing field.</summary>
    private void AddNull(StoredMember member)
    {
        if (!member.CanBeNull)
        {
            return;
        }

        if (member.Property is not null && Absence.Of(member, member) is { IsKnown: true, Value: null })
        {
            _fills.Add(new Fill(member, Value: null) { DropsNull = true });
        }
        else
        {
            Refuse(member.IsNull, $"has null at '{member.Path}'. Set it first.");
        }
    }

    private void Refuse(Condition documents, string reason)
    {
        if (!documents.IsFalse)
        {
            _obstacles.Add(new(documents, reason));
        }
    }

    private sealed record Obstacle(Condition Documents, string Reason);
}
