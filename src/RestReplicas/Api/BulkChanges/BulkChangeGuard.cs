using RestReplicas.Api.Queries.Hints;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Documents;
using RestReplicas.Documents.BulkChanges;
using RestReplicas.Model.Json;
using RestReplicas.Storage.Queries.Planning;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Api.BulkChanges;

/// <summary>
/// Refuses a change of many documents whose filters select more than the client seems to mean. Above all, a condition that holds only
/// because no stored value is of its kind needs <c>all</c>. An instance serves one request.
/// </summary>
/// <param name="meansAll">Whether the client has confirmed that the filters may select all documents.</param>
/// <param name="patch">The patch; null for other changes.</param>
internal sealed class BulkChangeGuard(QueryRequest list, bool meansAll, BulkPatch? patch, DocumentReader reader)
{
    private readonly bool _isNarrowed = list.Query.Filters.Any(GuardedCondition.Narrows);
    private bool _hasAccepted;

    /// <inheritdoc cref="BulkChange.CheckFilters"/>
    public DocumentRefusal.Unclear? Check(IReadOnlyList<StoredDocument> found) => FindCatchall();

    /// <inheritdoc cref="BulkChange.JudgeFilters"/>
    public async ValueTask<DocumentRefusal.Unclear?> Judge(GuardSample sample)
    {
        if (_hasAccepted)
        {
            return null;
        }

        var refusal = FindCatchall()
            ?? await FindUnfitCondition(sample)
            ?? await FindForeignList(sample);
        _hasAccepted = refusal is null;
        return refusal;
    }

    private DocumentRefusal.Unclear? FindCatchall() => !meansAll && list.Where?.Catchall is var (place, detail)
        ? new("where", $"{detail} It is at /where{place}. Nothing was changed. If you mean it, add \"all\": true.")
        : null;

    private async ValueTask<DocumentRefusal.Unclear?> FindUnfitCondition(GuardSample sample)
    {
        var patched = new PatchedValues(patch, sample.FirstMatch);
        foreach (var (parameter, condition) in meansAll ? [] : await sample.InTurn(() => ListConditions(patched)))
        {
            if ((await ExplainMissingField(condition, sample) ?? await ExplainOtherKind(condition, sample)) is { } detail)
            {
                return new(parameter, detail);
            }
        }

        return null;
    }

    private async ValueTask<DocumentRefusal.Unclear?> FindForeignList(GuardSample sample)
    {
        foreach (var given in meansAll ? [] : list.Filters)
        {
            if (ForeignList.MeantToExclude(given) is { } meant
                && await sample.FindEarlyMatch(meant) is { } match
                && !await IsStoredAsWritten(given, sample))
            {
                var advice = $"{ListHints.Of([given])} If you mean the filter as it is, {HowToConfirm(isNegated: true)}.".TrimStart();
                return new(given.Name, $"{given.Name} does not exclude '{match.Id}', so nothing was changed. {advice}");
            }
        }

        return null;
    }

    /// <summary>Whether a document shows that the brackets belong to the value, as in <c>[deleted]</c>.</summary>
    private static async ValueTask<bool> IsStoredAsWritten(GivenFilter given, GuardSample sample) =>
        ForeignList.LiterallyExcluded(given) is { } literal && await sample.Find(literal) is not null;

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
            return $"{FieldHints.None(having.Path, examined)}{FieldHints.ForFilter(having.Path.Text, having, spellings)} "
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
        { HasCapitalBoolean: true } => ValueHints.BooleanSpelling,
        _ when stored == ValueKinds.Boolean && condition.Spelt.HasFlag(stored) =>
            "Write a Boolean as true or false, in small letters and without quotes.",
        _ => $"If you mean that, {HowToConfirm(condition.IsNegated)}; other conditions still apply.",
    };

    /// <summary>
    /// Returns advice on how to confirm the change. A URL takes <c>all</c> only beside a negation. Elsewhere, it is a filter on a field of
    /// that name.
    /// </summary>
    private string HowToConfirm(bool isNegated) => (list.IsFromBody, isNegated) switch
    {
        (true, _) => "add \"all\": true",
        (_, true) => "add all=true",
        _ => """POST the filters in a body to _delete, _patch or _restore, with "filters": "…" and "all": true""",
    };
}
