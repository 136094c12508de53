using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;
using RestReplicas.Client.Patches;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Updates;

/// <summary>
/// The stored forms for which an update's operators would give another result than C#, such as a missing field that reads as 100. The
/// update's filter excludes them. Most can be converted by a patch, after which the document reads as before.
/// </summary>
internal sealed class LegacyValues
{
    private const string WriteAgain = "Write it again with UpdateAsync(id, d => d).";

    private readonly List<PatchStep> _steps = [];
    private readonly List<Obstacle> _obstacles = [];
    private readonly HashSet<string> _containers = [];

    /// <param name="compared">The members that an upsert compares with a value. In the cluster, a missing field equals no value.</param>
    public LegacyValues(TypedUpdate update, IEnumerable<StoredMember> compared)
    {
        foreach (var field in compared.SelectMany(member => member.Fields))
        {
            AddPreparation(field, fills: true);
        }

        foreach (var operation in update.Operations.Where(operation => operation.Operator != UpdateOperator.SetOnInsert))
        {
            AddContainer(operation.Target.Parent!);
            AddTarget(operation);
        }
    }

    /// <summary>A patch that converts what it can, and never fails.</summary>
    public IReadOnlyList<PatchStep> Steps => _steps;

    /// <summary>The forms that are unfit even after the <see cref="Steps"/>.</summary>
    public IReadOnlyList<Obstacle> Obstacles => _obstacles;

    public Condition Convertible => Or(_steps.SelectMany(step => step.Variants).Select(variant => variant.Documents ?? False));

    public Condition Unfit => Or(_obstacles.Select(obstacle => obstacle.Documents).Prepend(Convertible));

    private void AddTarget(UpdateOperation operation)
    {
        var target = operation.Target;
        if (target.IsElement)
        {
            Refuse(Not(FieldTest.Exists(target.Path)), $"has no element '{target.Path}'. Append it first.");
        }

        if (operation.Operator == UpdateOperator.Rename && target.Property is not null)
        {
            AddPreparation(target, fills: false);
        }

        if (operation.Elements is not null)
        {
            AddContainer(target);
            Refuse(operation.Undecided, $"has an element in '{target.Path}' with a null or an earlier form. Change it with UpdateAsync.");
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
        AddPreparation(member, fills: absence.HasValue && !isImplied(member.Write(absence.Value)));
        if (!absence.IsKnown)
        {
            Refuse(absence.Documents, $"lacks '{member.Path}', and its type gives it no constant value. Set it first.");
        }
    }

    private void AddPreparation(StoredMember field, bool fills)
    {
        var variants = PatchStep.Prepare(field, isCounter: false).Variants;
        AddStep(field, variants.Where(variant => fills || !variant.Overwrites));
        Refuse(field.IsRespelled, $"has '{field.Path}' under the name '{field.OtherName}'. {WriteAgain}");
    }

    /// <summary>
    /// Removes a stored null if it reads like a missing field, because operators can start from a missing field but not from null.
    /// </summary>
    private void AddNull(StoredMember member)
    {
        if (!member.CanBeNull)
        {
            return;
        }

        var isNull = And(FieldTest.HasType(member.Path, "null"), Not(FieldTest.HasType(member.Path, "array")));
        if (member.Property is not null && Absence.Of(member, member) is { IsKnown: true, Value: null })
        {
            string[] removal = [PatchStep.Operation("test", member.Pointer, "null"), PatchStep.Operation("remove", member.Pointer)];
            AddStep(member, [new PatchVariant(removal) { Documents = isNull }]);
        }
        else
        {
            Refuse(isNull, $"has null at '{member.Path}'. Set it first.");
        }
    }

    private void AddStep(StoredMember member, IEnumerable<PatchVariant> variants) =>
        _steps.Add(new(member.Path, [.. variants, new PatchVariant([])]));

    private void Refuse(Condition documents, string reason)
    {
        if (!documents.IsFalse)
        {
            _obstacles.Add(new(documents, reason));
        }
    }
}

/// <param name="Reason">The rest of a sentence that begins with the document, and advice.</param>
internal sealed record Obstacle(Condition Documents, string Reason);
