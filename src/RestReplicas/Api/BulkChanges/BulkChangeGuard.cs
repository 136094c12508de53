using RestReplicas.Api.Queries.Hints;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Documents;
using RestReplicas.Documents.BulkChanges;
using RestReplicas.Model.Json;
using RestReplicas.Storage.Queries.Planning;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.BulkChanges;

/// <summary>
/// Refuses a change of many documents whose filters select others than the client seems to mean. Above all, a condition that holds only
/// because no stored value is of its kind needs <c>all</c>. An instance serves one request.
/// </summary>
/// <param name="meansAll">Whether the client has confirmed its filters.</param>
/// <param name="patch">The patch; null for other changes.</param>
internal sealed class BulkChangeGuard(QueryRequest list, bool meansAll, BulkPatch? patch, DocumentReader reader)
{
    private readonly bool _isNarrowed = list.Query.Filters.Any(GuardedCondition.Narrows);
    private bool _hasAccepted;

    /// <summary>Whether the request has a limit on its documents.</summary>
    public bool IsLimited { get; init; }

    private string HowToConfirm => list.IsFromBody ? "add \"all\": true" : "add all=true";

    /// <inheritdoc cref="BulkChange.JudgeFilters"/>
    public async ValueTask<DocumentRefusal.Unclear?> Judge(GuardSample sample)
    {
        if (_hasAccepted)
        {
            return null;
        }

        // A refusal of the time must not wait for a later step.
        foreach (var probe in ForeignTimeBound.ProbesOf(list.Query.Filters))
        {
            await sample.FindMatch(probe, !IsLimited);
        }

        var patched = new PatchedValues(patch, sample.FirstMatch);
        var refusal = meansAll
            ? await FindIgnoredField(sample)
            : FindCatchall() ?? await FindUnfitCondition(sample, patched) ?? await FindMisreading(sample, patched);
        _hasAccepted = refusal is null;
        return refusal;
    }

    private static Filter.Field Having(string name) => new(FieldPath.Of(name), ValueTest.Exists);

    private DocumentRefusal.Unclear? FindCatchall() => list.Where?.Catchall is var (place, detail)
        ? new("where", $"{detail} It is at /where{place}. Nothing was changed. If you mean it, {HowToConfirm}.")
        : null;

    /// <summary>Refuses <c>all=true</c> in a URL if it may be a condition. Beside a negation, it is the usual confirmation.</summary>
    private async ValueTask<DocumentRefusal.Unclear?> FindIgnoredField(GuardSample sample)
    {
        const string Advice = "To filter by it, write all[eq]=true. To confirm the filters, POST them in a body, with \"all\": true.";
        var mayBeCondition = !list.IsFromBody && !list.Filters.Any(given => given.Filter is Filter.Negation || given.Name == "all[eq]");
        return mayBeCondition && await sample.FindMatch(Having("all"), isThorough: false) is { } match
            ? new("all", $"all=true is no filter, but the document '{match.Id}' has a field 'all', so nothing was changed. {Advice}")
            : null;
    }

    private async ValueTask<DocumentRefusal.Unclear?> FindUnfitCondition(GuardSample sample, PatchedValues patched)
    {
        foreach (var (parameter, condition) in await sample.InTurn(() => ListConditions(patched)))
        {
            if ((await ExplainMissingField(condition, sample) ?? await ExplainOtherKind(condition, sample)) is { } detail)
            {
                return new(parameter, detail);
            }
        }

        return null;
    }

    private async ValueTask<DocumentRefusal.Unclear?> FindMisreading(GuardSample sample, PatchedValues patched)
    {
        foreach (var misreading in await sample.InTurn(() => ListMisreadings(patched)))
        {
            var shown = await (misreading.IsOfMatches ? sample.FindMatch(misreading.Shown, !IsLimited) : sample.Find(misreading.Shown));
            if (shown is not null && (misreading.AsWritten is null || await sample.Find(misreading.AsWritten) is null))
            {
                var confirmation = $"If you mean the request as it is, {HowToConfirm}.";
                return new(misreading.Parameter, $"{misreading.Explain(shown.Id)} Nothing was changed. {confirmation}");
            }
        }

        return null;
    }

    private List<Misreading> ListMisreadings(PatchedValues patched)
    {
        var ofValues = Misreading.OfValues(list.Filters).ToList();
        List<Misreading?> misreadings = [.. ofValues, .. ofValues.Select(first => ExcludedSpellings.After(first, patched))];
        foreach (var (parameter, filter) in list.AllFilters)
        {
            misreadings.Add(ExcludedSpellings.Of(parameter, filter, patched));
            misreadings.AddRange(filter.Fields.Select(field => Misreading.OfIdRange(parameter, field)));
        }

        if (IsLimited && !list.IsFromBody && !list.Filters.Any(given => given.Field?.Path.Text == "limit"))
        {
            var advice = "It has a field 'limit', but that parameter is the maximum number of documents. "
                + $"To filter by the field, write limit[eq]={list.Query.Limits.Documents}.";
            misreadings.Add(new Misreading("limit", Having("limit"), advice) { IsOfMatches = true });
        }

        return [.. misreadings.OfType<Misreading>()];
    }

    private List<(string Parameter, GuardedCondition Condition)> ListConditions(PatchedValues patched)
    {
        var namesIds = AllowedKeys.AreSingle(AllowedKeys.OfIds(Filter.All(list.Query.Filters), new WorkBudget(AllowedKeys.MaxWork)));
        var conditions =
            from given in list.AllFilters
            from condition in GuardedCondition.In(given.Filter, patched)
            select (given.Parameter, Condition: condition);
        return namesIds ? [] : [.. conditions.DistinctBy(each => each.Condition)];
    }

    private async ValueTask<string?> ExplainMissingField(GuardedCondition condition, GuardSample sample)
    {
        var having = condition.HavingField;
        if (!condition.HoldsIfMissing || await sample.InTurn(() => IsExpected(having.Path)) || await sample.Find(having) is not null)
        {
            return null;
        }

        return await sample.InTurn(() =>
        {
            var spellings = DocumentSample.Read(reader, list.Query, sample.Cost);
            var examined = Math.Max(sample.Cost.Rows, spellings.Count); // with an index, the search reads none
            return $"{FieldHints.None(having.Path, examined)}{FieldHints.Suggest(having.Path, spellings)} "
                + $"The condition on it holds for all documents, so nothing was changed. {Advise(condition, stored: ValueKinds.None)}";
        });
    }

    /// <summary>Whether the patch or the schema shows that a path is no typo.</summary>
    private bool IsExpected(FieldPath path) => !path.IsMetadata
        && (patch?.Patch.Sets(path.Names) == true
            || reader.CompileSchema(list.Query.Collection)?.Compiled.Declares(path.Names) == true);

    /// <summary>
    /// Explains a condition that holds only because stored values are of another kind. An exclusion beside a narrowing condition is exempt,
    /// because it may name a marker that no document has yet. A value that spells the stored kind is no marker.
    /// </summary>
    private async ValueTask<string?> ExplainOtherKind(GuardedCondition condition, GuardSample sample)
    {
        var mayBeMarker = _isNarrowed && condition is { IsExclusion: true, HasCapitalBoolean: false };
        if ((mayBeMarker ? condition.HavingSpeltKind : condition.HavingOtherKind) is not { } havingOther)
        {
            return null;
        }

        if (sample.HasAllMatches && await sample.FindOnFirstPage(havingOther) is null)
        {
            return null; // no document is selected for its kind
        }

        if (await sample.Find(condition.HavingKind) is not null || await sample.Find(havingOther) is not { } other)
        {
            return null;
        }

        var stored = await sample.InTurn(() => condition.KindIn(other));
        var format = stored switch
        {
            ValueKinds.Time => " Write a time as 2026-12-22T18:27:00Z, or its beginning.",
            ValueKinds.Number when condition.Spelt.HasFlag(stored) => " Write the value without quotes.",
            _ => "",
        };
        return $"The condition on '{condition.Field.Path}' is about {KindClassifier.Describe(condition.Kinds, stored)}, but none of the "
            + $"documents examined has one there: '{other.Id}' has {KindClassifier.Describe(stored, condition.Kinds)}.{format} "
            + $"The condition holds only because the kinds differ, so nothing was changed. {Advise(condition, stored)}";
    }

    /// <summary>A misspelt Boolean gets no advice to confirm, because nobody means it.</summary>
    private string Advise(GuardedCondition condition, ValueKinds stored) => condition switch
    {
        { HasCapitalBoolean: true } => "True and False are strings here. Write a Boolean as true or false, in small letters.",
        _ when stored == ValueKinds.Boolean && condition.Spelt.HasFlag(stored) =>
            "Write a Boolean as true or false, in small letters and without quotes.",
        _ => $"If you mean that, {HowToConfirm}; other conditions still apply.",
    };
}
