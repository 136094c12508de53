using System.Linq.Expressions;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;
using RestReplicas.Client.UrlForms;

namespace RestReplicas.Client.Queries;

/// <summary>The translated filters and the order of a query.</summary>
/// <param name="Document">The type of the documents.</param>
internal sealed record QueryParts(StoredMember Document)
{
    private const int MaxSortKeys = 4;

    /// <summary>Names that are refused as filters at once. The other names of an aggregation are filters in a list.</summary>
    private static readonly string[] Reserved = [.. ReservedParameters.OfChange, "group"];

    public ReadConsistency Consistency { get; init; }

    /// <summary>The translated lambdas.</summary>
    public Condition Predicate { get; private init; } = Condition.True;

    /// <summary>The form of <see cref="Predicate"/> that tests only stored fields.</summary>
    public Condition Filter { get; private init; } = Condition.True;

    /// <summary>The filters that the program wrote as strings.</summary>
    public IReadOnlyList<QueryParameter> Given { get; init; } = [];

    /// <summary>The paths of the fields that the program does not want to read.</summary>
    public IReadOnlyList<string> Omitted { get; init; } = [];

    /// <inheritdoc cref="QueryWriter.Ambiguity"/>
    public string? Ambiguity { get; private init; }

    /// <summary>The members that totals group by or add up.</summary>
    public IReadOnlyList<UsedField> Aggregated { get; init; } = [];

    /// <summary>The <see cref="Filter"/> as it is sent.</summary>
    public Condition SentFilter => Matches.Certain(Needed);

    /// <summary>All filters; empty if all documents match.</summary>
    public RequestQuery Filters => new RequestQuery(Given).Where(SentFilter);

    /// <summary>The fields that no document may have in another form. None if <see cref="Doubts"/> cover them.</summary>
    public IEnumerable<UsedField> UsedFields => RefusesOtherForms
        ? []
        : UsedField.In(Predicate, lists: []).Concat(Order.Select(key => new UsedField(key.Member, Lists: []))).Concat(Aggregated);

    /// <summary>The searches that must find nothing, or else the query would give a wrong result. Each has its error.</summary>
    public IEnumerable<(QueryParts Documents, string Error)> Doubts
    {
        get
        {
            var predicate = RefusesOtherForms ? OtherForms.Refuse(Predicate) : Predicate;
            var ofFilters = Matches.FindErrors(predicate).DistinctBy(each => WhereJson.Write(Matches.WithErrors(each)))
                .Select(each => (WithPredicate(Matches.WithErrors(Condition.And(each, predicate))), each.Error!));
            var amongMatches = Order.Select(key => key.Misplaced).Concat(MatchesInDoubt).Where(each => !each.Documents.IsFalse);
            return ofFilters.Concat(amongMatches.Select(each => (Where(each.Documents), each.Error!)));
        }
    }

    /// <summary>The same filters, with the simple conditions as URL filters.</summary>
    public RequestQuery PlainFilters => QueryText.Write(Needed, Given);

    /// <summary>Whether no document can match, so that no request is needed.</summary>
    public bool IsEmpty => Filter.IsFalse;

    /// <summary>Null if the query has no order.</summary>
    public QueryParameter? Sort => Order is [] ? null : QueryParameter.OfPaths("sort", [.. Order.Select(key => key.SignedPath)]);

    private Condition Needed => SentPredicate.WithoutNeedlessNullChecks(Predicate);

    private bool RefusesOtherForms { get; init; }

    private IReadOnlyList<Undecided> MatchesInDoubt { get; init; } = [];

    private IReadOnlyList<SortKey> Order { get; init; } = [];

    /// <summary>The number of keys from the last <c>OrderBy</c> and the <c>ThenBy</c> after it.</summary>
    private int KeysOfLastOrder { get; init; }

    public QueryParts Where(LambdaExpression predicate)
    {
        var query = Where(PredicateTranslator.Translate(predicate, Document));
        return WhereJson.FindExcess(query.Filter) is { } excess ? throw Unsupported.InPredicate(predicate.Body, excess) : query;
    }

    public QueryParts WhereIdIn(IEnumerable<string> ids)
    {
        ArgumentNullException.ThrowIfNull(ids);
        var query = Where(FieldTest.HasId(ids.Where(DocumentIds.IsPossible)));
        return WhereJson.FindExcess(query.Filter) is { } excess
            ? throw new ArgumentException($"{excess} To read more documents by id, call GetManyAsync.", nameof(ids))
            : query;
    }

    public QueryParts Where(Condition condition) => WithPredicate(Condition.And(Predicate, condition));

    public QueryParts WithPredicate(Condition predicate) => this with { Predicate = predicate, Filter = Matches.Certain(predicate) };

    public QueryParts Where(QueryWriter filters)
    {
        var parsed = filters.ToQuery();
        ReservedParameters.Refuse(parsed.Parameters, Reserved, nameof(filters));
        if (parsed.Parameters.FirstOrDefault(filter => filter.MeansEither && Given.Any(other => other.Name == filter.Name)) is { } again)
        {
            throw new ArgumentException(
                $"The query has a filter '{again.Name}' already, and the cluster would match either of the two.", nameof(filters));
        }

        var added = parsed.Parameters.DistinctBy(filter => filter.Text);
        var query = this with { Given = [.. Given, .. added], Ambiguity = Ambiguity ?? filters.Ambiguity };
        return query.Where(Condition.And(parsed.Conditions));
    }

    /// <summary>Returns the filters and the sort as a string that <see cref="RequestQuery.Parse"/> reads.</summary>
    public override string ToString()
    {
        var filters = PlainFilters;
        var where = filters.NeedsBody ? QueryParameter.Of(WhereJson.Parameter, filters.WriteWhere()) : null;
        return QueryParameter.Join(filters.Append(where, Sort).Parameters);
    }

    /// <summary>Returns a query that has a doubt about each match among these documents.</summary>
    public QueryParts WithDoubt(Undecided documents) => this with { MatchesInDoubt = [.. MatchesInDoubt, documents] };

    /// <summary>Returns a query that has the doubts of a bulk change.</summary>
    public QueryParts ForBulkChange(Undecided untyped) => WithDoubt(untyped).InOwnFormsOnly();

    /// <summary>Returns a query for which a match in another form is a doubt.</summary>
    public QueryParts InOwnFormsOnly() => WithoutOrder() with { RefusesOtherForms = true };

    public QueryParts Omit(LambdaExpression property) => MemberFinder.Find(Inliner.Inline(property), Document) switch
    {
        { Property: null } => throw Unsupported.Because(property, "Only a property can be omitted."),
        { Property.IsRequired: true } => throw new NotSupportedException(
            $"'{property}' cannot be omitted, because its type requires it. Remove 'required', or do not omit the property."),
        var member => this with { Omitted = [.. Omitted.Union([member.Path])] },
    };

    public QueryParts WithoutOrder() => this with { Order = [], KeysOfLastOrder = 0 };

    /// <summary>As in LINQ, an earlier order still decides between equal keys.</summary>
    public QueryParts OrderBy(LambdaExpression key, bool isDescending) => With(key, [KeyOf(key, isDescending), .. Order]);

    public QueryParts ThenBy(LambdaExpression key, bool isDescending)
    {
        var keys = Order.ToList();
        keys.Insert(KeysOfLastOrder, KeyOf(key, isDescending));
        return With(key, keys) with { KeysOfLastOrder = keys.Take(KeysOfLastOrder + 1).DistinctBy(each => each.Path).Count() };
    }

    private QueryParts With(LambdaExpression key, List<SortKey> keys)
    {
        var order = keys.DistinctBy(each => each.Path).ToList();
        return order.Count <= MaxSortKeys
            ? this with { Order = order, KeysOfLastOrder = 1 }
            : throw Unsupported.Because(key, $"A query is sorted by at most {MaxSortKeys} properties.");
    }

    private SortKey KeyOf(LambdaExpression key, bool isDescending)
    {
        var member = MemberFinder.Find(Inliner.Inline(key), Document);
        Unsupported.RefuseComputed(member);
        if (!member.IsOrdered)
        {
            throw Unsupported.Because(
                key, $"{Comparisons.IsNotOrdered} To sort by the stored JSON, call ListAsync($\"sort={member.Path}\").");
        }

        // Missing members come first, which is wrong if there can be negative numbers.
        if (member.OmitsDefault && (Numbers.IsNumber(member.ValueType) || member.ValueType.IsEnum))
        {
            throw Unsupported.Because(key, $"The property is not stored when it is 0. {Unsupported.WriteAlways}");
        }

        return new(member, isDescending);
    }

    private sealed record SortKey(StoredMember Member, bool IsDescending)
    {
        public string Path => Member.Path;

        public string SignedPath => IsDescending ? $"-{Path}" : Path;

        /// <summary>
        /// The documents that the cluster would sort by another value than the one that is read. A missing field sorts first, which is
        /// right for null, and for a default that the serializer leaves out.
        /// </summary>
        public Undecided Misplaced { get; } = new(
            Condition.And(Condition.Not(FieldTest.Exists(Member.Path)), Condition.Or(LackingValue(Member))), // an index serves the first
            $"lacks '{Member.Path}', so the cluster cannot sort it by the value that is read. {OtherForms.WriteAgain}");

        private static IEnumerable<Condition> LackingValue(StoredMember member) => Absence.AllOf(member)
            .Where(absence => !absence.IsKnown || (absence.HasValue && !member.Omits(absence.Value)))
            .Select(absence => absence.Documents);
    }
}
