using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Queries.Hints;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Documents.BulkChanges;
using RestReplicas.Documents.Guard;
using RestReplicas.Model.Json;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Queries.Planning;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Api.BulkChanges;

/// <summary>
/// Lists the mistakes by which the filters of a change may select other documents than the client means. Above all, a condition that holds
/// only because no stored value is of its kind needs <c>all</c>.
/// </summary>
/// <param name="meansAll">Whether the client has confirmed its filters.</param>
/// <param name="patch">The patch; null for other changes.</param>
internal sealed class ChangeRules(QueryRequest list, bool meansAll, BulkPatch? patch, DocumentReader reader)
{
    private static readonly Filter AnyDocument = Filter.All([]);

    private readonly bool _isNarrowed = list.Query.Filters.Any(GuardedCondition.Narrows);
    private readonly PatchedValues _patched = new(patch);

    /// <summary>Whether the request has a limit on its documents.</summary>
    public bool IsLimited { get; init; }

    public DeclaredFields Declared { get; init; } = DeclaredFields.None;

    private string HowToConfirm => list.IsFromBody ? "add \"all\": true" : "add all=true";

    public IReadOnlyList<Rule> List()
    {
        // These searches find nothing, but throw where a step would.
        var ofTimes = ForeignTimeBound.ProbesOf(list.Query.Filters).Select(probe => new Rule("where", probe, _ => ""));
        var others = meansAll ? [OfIgnoredField()] : ListUnconfirmed();
        return [.. ofTimes, .. others.OfType<Rule>()];
    }

    private static Filter.Field Having(string name) => new(FieldPath.Of(name), ValueTest.Exists);

    private IEnumerable<Rule?> ListUnconfirmed()
    {
        var conditions = list.AllFilters
            .SelectMany(given => GuardedCondition.In(given.Filter, _patched).Select(condition => (given.Parameter, Condition: condition)))
            .DistinctBy(each => each.Condition)
            .ToList();
        var namesIds = AllowedKeys.AreSingle(AllowedKeys.OfIds(Filter.All(list.Query.Filters), new WorkBudget(AllowedKeys.MaxWork)));
        yield return OfCatchall();
        foreach (var (parameter, condition) in namesIds ? [] : conditions)
        {
            yield return OfMissingField(parameter, condition);
            yield return OfOtherKind(parameter, condition);
            yield return OfSpeltBoolean(parameter, condition);
        }

        foreach (var fields in Declared.FindSelectingAll(list.Query.Filters, IsWritten))
        {
            yield return OfSelectingAll(fields);
        }

        foreach (var ofParameter in conditions.Where(each => each.Condition.HoldsIfMissing).GroupBy(each => each.Parameter))
        {
            yield return OfOtherCase(ofParameter.Key, ofParameter.Select(each => each.Condition.Field.Path));
        }

        foreach (var misreading in ListMisreadings())
        {
            yield return new Rule(misreading.Parameter, misreading.Shown, shown => Unconfirmed(misreading.Explain(shown.Id)))
            {
                IsOfMatches = misreading.IsOfMatches,
                Excuse = misreading.AsWritten,
            };
        }
    }

    private string Unconfirmed(string mistake) => $"{mistake} Nothing was changed. If you mean the request as it is, {HowToConfirm}.";

    private Rule? OfCatchall() => list.Where?.Catchall is var (place, detail)
        ? new("where", AnyDocument, _ => $"{detail} It is at /where{place}. Nothing was changed. If you mean it, {HowToConfirm}.")
        : null;

    /// <summary>Refuses <c>all=true</c> in a URL if it may be a condition. Beside a negation, it is the usual confirmation.</summary>
    private Rule? OfIgnoredField()
    {
        var mayBeCondition = !list.IsFromBody && !list.Filters.Any(given => given.Filter is Filter.Negation || given.Name == "all[eq]");
        return mayBeCondition ? new("all", Having("all"), Explain) : null;

        static string Explain(StoredDocument match) =>
            $"all=true is no filter, but the document '{match.Id}' has a field 'all', so nothing was changed. "
            + "To filter by it, write all[eq]=true. To confirm the filters, POST them in a body, with \"all\": true.";
    }

    private IEnumerable<Misreading> ListMisreadings()
    {
        var ofValues = Misreading.OfValues(list.Filters).ToList();
        List<Misreading?> misreadings = [.. ofValues, .. ofValues.Select(first => ExcludedSpellings.After(first, _patched))];
        foreach (var (parameter, filter) in list.AllFilters)
        {
            misreadings.Add(ExcludedSpellings.Of(parameter, filter, _patched));
            misreadings.AddRange(filter.Fields.Select(field => Misreading.OfIdRange(parameter, field)));
        }

        if (IsLimited && !list.IsFromBody && !list.Filters.Any(given => given.Field?.Path.Text == "limit"))
        {
            var advice = "It has a field 'limit', but that parameter is the maximum number of documents. "
                + $"To filter by the field, write limit[eq]={list.Query.Limits.Documents}.";
            misreadings.Add(new Misreading("limit", Having("limit"), advice) { IsOfMatches = true });
        }

        return misreadings.OfType<Misreading>();
    }

    private Rule? OfMissingField(string parameter, GuardedCondition condition)
    {
        var path = condition.Field.Path;
        if (!condition.HoldsIfMissing || IsWritten(path) || Declared.Include(condition))
        {
            return null;
        }

        return new(parameter, AnyDocument, Explain)
        {
            Excuse = condition.HavingField,
            IsExcused = !path.IsMetadata && reader.CompileSchema(list.Query.Collection)?.Compiled.Declares(path.Names) == true,
        };

        string Explain(StoredDocument match)
        {
            var suggestion = FieldHints.Suggest(path, DocumentSample.Read(reader, list.Query, new QueryCost(Rows: 0, Index: null)));
            return $"No document has a field '{path}'.{suggestion} "
                + $"The condition on it holds for all documents, so nothing was changed. {Advise(condition, stored: ValueKinds.None)}";
        }
    }

    private bool IsWritten(FieldPath path) => !path.IsMetadata && patch?.Patch.Sets(path.Names) == true;

    /// <param name="having">The filters for documents that have a declared field.</param>
    private Rule OfSelectingAll(Filter.Field[] having)
    {
        var paths = string.Join("' or '", having.Select(field => field.Path).Distinct());
        var detail = $"No document has '{paths}', so the condition holds for all of them. Nothing was changed. "
            + $"If you mean that, {HowToConfirm}; other conditions still apply.";
        return new(QueryField.Where.Name, AnyDocument, _ => detail) { Excuse = Filter.Any(having) };
    }

    /// <summary>A match may lack a field only because it spells the name otherwise. A spelling that the request names is known.</summary>
    private Rule? OfOtherCase(string parameter, IEnumerable<FieldPath> holdingIfMissing)
    {
        var named = list.Query.Filters.SelectMany(filter => filter.Fields).Select(field => field.Path.Names);
        var names = new OtherCase(holdingIfMissing, known: named.Concat(patch?.Patch.Sources ?? []));
        return names.Suspected is { } suspected
            ? new(parameter, suspected, Explain) { Confirms = match => names.FindIn(match) is not null }
            : null;

        string Explain(StoredDocument match)
        {
            var (asked, stored) = names.FindIn(match)!.Value;
            return Unconfirmed(
                $"The document '{match.Id}' has '{stored}' in place of '{asked}', and names are compared exactly. The condition holds "
                + "because the field is missing. Rename the field in such documents, or add a condition on their spelling.");
        }
    }

    /// <summary>
    /// A condition may hold only because stored values are of another kind. An exclusion beside a narrowing condition is exempt, because it
    /// may name a marker that no document has yet. A value that spells the stored kind is no marker.
    /// </summary>
    private Rule? OfOtherKind(string parameter, GuardedCondition condition)
    {
        var testsType = condition is { IsNegated: true, IsExclusion: false, IsComparison: false } or { Field.Path.Names: [.., ['$', ..]] };
        if (testsType && Declared.Include(condition))
        {
            return null; // a typed client tests for types that it does not expect
        }

        var mayBeMarker = _isNarrowed && condition is { IsExclusion: true, HasCapitalBoolean: false };
        var havingOther = mayBeMarker ? condition.HavingSpeltKind : condition.HavingOtherKind;
        return havingOther is null ? null : new(parameter, havingOther, Explain) { Excuse = condition.HavingKind };

        string Explain(StoredDocument other)
        {
            var stored = condition.KindIn(other);
            var format = stored switch
            {
                ValueKinds.Time => " Write a time as 2026-12-22T18:27:00Z, or its beginning.",
                ValueKinds.Number when condition.Spelt.HasFlag(stored) => " Write the value without quotes.",
                _ => "",
            };
            return $"The condition on '{condition.Field.Path}' is about {KindClassifier.Describe(condition.Kinds, stored)}, but no "
                + $"document has one there: '{other.Id}' has {KindClassifier.Describe(stored, condition.Kinds)}.{format} "
                + $"The condition holds only because the kinds differ, so nothing was changed. {Advise(condition, stored)}";
        }
    }

    /// <summary>Some languages put a Boolean into a URL as 1 or True. That it fits other documents does not spare a Boolean.</summary>
    private Rule? OfSpeltBoolean(string parameter, GuardedCondition condition)
    {
        var spellsBoolean = (condition.Spelt & ~condition.Kinds).HasFlag(ValueKinds.Boolean);
        return spellsBoolean && condition is { IsExclusion: true, Field.Path.IsMetadata: false } && parameter != QueryField.Where.Name
            ? new(parameter, KindClassifier.Having(condition.Field, ValueKinds.Boolean), Explain)
            : null;

        string Explain(StoredDocument match) => Unconfirmed(
            $"The document '{match.Id}' has a Boolean in '{condition.Field.Path}', which only true or false in small letters excludes.");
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
