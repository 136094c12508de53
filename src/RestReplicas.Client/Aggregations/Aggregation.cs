using System.Linq.Expressions;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;
using RestReplicas.Client.Queries;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Aggregations;

/// <summary>
/// Computes typed totals. The cluster aggregates the documents that store all values. The others, such as those that lack
/// a field with an initializer, are read and added here.
/// </summary>
/// <param name="Row">The document, or an element of <see cref="List"/>.</param>
/// <param name="Summarize">Returns the cluster's groups for a query, and the parameters of an aggregation.</param>
/// <param name="Read">Returns the content of a query's documents.</param>
/// <param name="WarnOfDownload">Gets the path of a computed property, for which all documents are read.</param>
internal sealed record Aggregation(
    QueryParts Query,
    StoredMember Row,
    Func<QueryParts, QueryParameter[], CancellationToken, Task<IReadOnlyList<DocumentGroup>>> Summarize,
    Func<QueryParts, CancellationToken, IAsyncEnumerable<object>> Read,
    Action<string> WarnOfDownload)
{
    /// <summary>The most top groups that a node returns.</summary>
    private const int MaxTop = 1000;

    /// <summary>The number of groups to return, those with the greatest sum or count first; null for all, by their keys.</summary>
    public int? Top { get; init; }

    public GroupKey Key { get; private init; } = GroupKey.None;

    /// <summary>The list whose elements are the rows; null if the documents are the rows.</summary>
    private StoredMember? List { get; init; }

    /// <summary>Null if the rows are only counted.</summary>
    private StoredMember? Number { get; init; }

    /// <summary>Whether the elements of <see cref="List"/> are grouped by a key of their document.</summary>
    private bool IsKeyOfDocument { get; init; }

    public Aggregation SelectMany(LambdaExpression list, Type element)
    {
        ArgumentNullException.ThrowIfNull(list);
        var array = new MemberFinder(list, Row).FindArray(list.Body);
        return List is null
            ? this with { List = array, Row = array.Element(element), IsKeyOfDocument = Key.Parts is not [] }
            : throw Unsupported.Because(list, "The cluster adds up the elements of one list, but not those of a list inside it.");
    }

    public Aggregation GroupBy(LambdaExpression key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return this with { Key = GroupKey.Of(Inliner.Inline(key), Row) };
    }

    public Aggregation Of(LambdaExpression number)
    {
        ArgumentNullException.ThrowIfNull(number);
        return MemberFinder.Find(Inliner.Inline(number), Row) is { IsPlainNumber: true } member
            ? this with { Number = member }
            : throw Unsupported.Because(number, "The property is not stored as a number. Read the documents, and add up their values.");
    }

    public async Task<List<(object?[] Values, Totals Totals)>> Run(CancellationToken cancelled)
    {
        var groups = new SortedDictionary<object?[], Totals>(Key);
        var needsReading = NeedsReading();
        var query = Query with { Aggregated = [.. UsedFields()] };
        var ofCluster = query.Where(Not(needsReading));
        await foreach (var document in Read(query.Where(needsReading), cancelled).ConfigureAwait(false))
        {
            foreach (var row in List is null ? [document] : StoredMember.ElementsOf(List.ValueIn(outer: null, document)))
            {
                Add([.. Key.Parts.Select(part => part.ValueIn(IsKeyOfDocument ? document : row))], TotalsOfRow(row));
            }
        }

        // Request all groups if rows were read here, because those rows can lift any group to the top.
        QueryParameter[] parameters = [.. GroupParameters(), .. NumberParameters(), .. groups.Count == 0 ? TopParameters() : []];
        foreach (var group in await Summarize(ofCluster, parameters, cancelled).ConfigureAwait(false))
        {
            Add([.. Key.Parts.Select(part => part.Read(group.By[PathOf(part)]))], TotalsOfGroup(group));
        }

        var all = groups.Select(group => (group.Key, Totals: group.Value));
        return Top is { } count ? [.. all.OrderByDescending(group => SizeOf(group.Totals)).Take(count)] : [.. all];

        void Add(object?[] key, Totals totals) => groups[key] = groups.GetValueOrDefault(key, Totals.None).Add(totals);
    }

    private Condition NeedsReading(StoredMember member)
    {
        if (member.Fields.Any(field => field.IsComputed))
        {
            WarnOfDownload(member.Path);
            return True; // a patch may have outdated the stored value
        }

        var absences = Absence.AllOf(member).Where(absence => absence.HasValue || !absence.IsKnown);
        return Or(
            Or(absences.Select(absence => absence.IsKnown ? absence.Documents : absence.Undecided)),
            Or(member.Fields.Select(field => Not(field.Parent!.CastTest ?? True))));
    }

    private IEnumerable<UsedField> UsedFields()
    {
        string[] inRow = List is null ? [] : [List.Path];
        UsedField?[] others = [List is null ? null : new(List, Lists: []), Number is null ? null : new(Number, inRow)];
        return Key.Parts.Select(part => new UsedField(part.Member, IsKeyOfDocument ? [] : inRow)).Concat(others.OfType<UsedField>());
    }

    private Condition NeedsReading()
    {
        var ofKey = Or(Key.Parts.Select(part => NeedsReading(part.Member)));
        var ofNumber = Number is null ? False : NeedsReading(Number);
        return IsKeyOfDocument ? Or(ofKey, InRows(ofNumber)) : InRows(Or(ofKey, ofNumber));

        Condition InRows(Condition ofRow) => List is null ? ofRow : Or(NeedsReading(List), new AnyElement(List.Path, ofRow));
    }

    private string PathOf(KeyPart part) => IsKeyOfDocument ? part.Member.Path : PathOf(part.Member);

    private string PathOf(StoredMember member) => List is null ? member.Path : FieldPath.Join($"{List.Path}[]", member.Path);

    private QueryParameter[] GroupParameters()
    {
        var keys = Key.Parts.Select(part => (Path: PathOf(part), Unit: part.Date is null ? "" : "[day]")).Distinct().ToList();
        var value = string.Join(',', keys.Select(key => key.Path + key.Unit));
        var encoded = string.Join(',', keys.Select(key => FieldPath.Encode(key.Path) + key.Unit));
        return keys is [] ? [] : [new QueryParameter("group", value, $"group={encoded}")];
    }

    private QueryParameter[] NumberParameters()
    {
        // Without a number, sum the row itself: the cluster counts elements only if a path leads into their array.
        var path = PathOf(Number ?? Row);
        var isNeeded = Number is not null || IsKeyOfDocument || (List is not null && Key.Parts is []);
        string[] totals = isNeeded ? ["sum", "min", "max"] : [];
        return [.. totals.Select(total => QueryParameter.OfPaths(total, path))];
    }

    /// <summary>Returns none if the cluster cannot choose the top groups.</summary>
    private QueryParameter[] TopParameters()
    {
        if (Top is null or > MaxTop || !Key.Parts.All(part => part.IsGroupedAsStored))
        {
            return [];
        }

        var size = Number is null ? "count" : $"sum.{PathOf(Number)}";
        return [QueryParameter.OfPaths(".sort", $"-{size}"), QueryParameter.Of(".limit", Top.Value)];
    }

    private decimal SizeOf(Totals totals) => Number is null ? totals.Count : totals.Sum;

    private Totals TotalsOfRow(object? row)
    {
        if (Number is null)
        {
            return Totals.None with { Count = 1 };
        }

        // Convert the number through a string, to add the same digits as the cluster. A cast from double would lose some digits.
        var digits = (Number.ValueIn(outer: null, row) as IFormattable)?.ToString(null, CultureInfo.InvariantCulture);
        return digits is null ? Totals.None : Totals.Of(decimal.Parse(digits, NumberStyles.Float, CultureInfo.InvariantCulture));
    }

    private Totals TotalsOfGroup(DocumentGroup group)
    {
        if (Number is null)
        {
            return Totals.None with { Count = group.Count };
        }

        var count = group.Count - group.Skipped.Values.Sum();
        return count == 0 ? Totals.None : new(count, group.Sum.Values.Single(), group.Min.Values.Single(), group.Max.Values.Single());
    }
}
