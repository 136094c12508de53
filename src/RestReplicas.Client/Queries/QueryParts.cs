using System.Linq.Expressions;

namespace RestReplicas.Client.Queries;

/// <summary>The translated filters and the order of a query.</summary>
/// <param name="Document">The type of the documents.</param>
internal sealed record QueryParts(StoredMember Document)
{
    private const int MaxSortKeys = 4;

    /// <summary>Names that the cluster does not take for filters, so that a query with one would select more documents.</summary>
    private static readonly string[] Parameters =
    [
        "sort", "fields", "limit", "cursor", "group", "all", "keep", "acks", "timeout", "consistency", "maxStaleness", "minPosition",
    ];

    public ReadConsistency Consistency { get; init; }

    /// <summary>The filters, as in a URL; empty if all documents match.</summary>
    public string Filters { get; private init; } = "";

    /// <summary>Whether no document can match, so that no request is needed.</summary>
    public bool IsEmpty => Conditions is [Never];

    /// <summary>The filters and the sort, as in a URL.</summary>
    public string Text => Order is [] ? Filters : $"{Filters}&sort={string.Join(',', Order.Select(key => key.Text))}".TrimStart('&');

    /// <summary>Whether a filter also matches the documents that lack its member.</summary>
    public bool MatchesMissingMembers => Filters.Split('&').Any(HoldsWithoutMember);

    /// <summary>Whether the query has no filters, or only searches for the empty text. It must not be <see cref="IsEmpty"/>.</summary>
    public bool SelectsAll => Given is [] && NarrowingFilters is [];

    /// <summary>
    /// Whether a deletion needs the cluster's guard, which refuses a filter that holds because no document has its member. It does if such
    /// a filter is a text, which may be misspelled, or if the query has no other condition, so that all documents would be deleted.
    /// </summary>
    public bool NeedsGuard => Given is []
        ? NarrowingFilters is var filters
            && filters.TrueForAll(filter => filter.HoldsWithoutMember && filter.Paths.SequenceEqual(filters[0].Paths))
        : Given.Any(parameter => HoldsWithoutMember(parameter) || FilterText.NameOf(parameter) == ".filters");

    private List<Filter> NarrowingFilters => ValueFilters.Of(Conditions).FindAll(filter => !filter.HoldsForEveryText);

    private IReadOnlyList<Condition> Conditions { get; init; } = [];

    /// <summary>The parameters that the program wrote as text.</summary>
    private IReadOnlyList<string> Given { get; init; } = [];

    private IReadOnlyList<SortKey> Order { get; init; } = [];

    /// <summary>The number of keys from the last <c>OrderBy</c> and the <c>ThenBy</c> after it.</summary>
    private int KeysOfLastOrder { get; init; }

    public QueryParts Where(LambdaExpression predicate) =>
        With(Logic.And(Conditions, PredicateTranslator.Translate(predicate, Document)), Given);

    /// <param name="filters">As in a URL.</param>
    public QueryParts Where(string filters)
    {
        var parameters = filters.Split('&', StringSplitOptions.RemoveEmptyEntries);
        foreach (var name in parameters.Select(FilterText.NameOf))
        {
            if (Parameters.Contains(name))
            {
                throw new ArgumentException($"'{name}' is not a filter. For a member of that name, write {name}[eq]=.", nameof(filters));
            }

            if (FilterText.MeansEither(name) && Given.Select(FilterText.NameOf).Contains(name))
            {
                throw new ArgumentException(
                    $"The query has a filter '{name}' already, and the cluster would match either of the two.", nameof(filters));
            }
        }

        return With(Conditions, [.. Given, .. parameters]);
    }

    /// <summary>As in LINQ, an earlier order still decides between equal keys.</summary>
    public QueryParts OrderBy(LambdaExpression key, bool isDescending) => With(key, [KeyOf(key, isDescending), .. Order]);

    public QueryParts ThenBy(LambdaExpression key, bool isDescending)
    {
        var keys = Order.ToList();
        keys.Insert(KeysOfLastOrder, KeyOf(key, isDescending));
        return With(key, keys) with { KeysOfLastOrder = keys.Take(KeysOfLastOrder + 1).DistinctBy(each => each.Path).Count() };
    }

    private static bool HoldsWithoutMember(string parameter)
    {
        var @operator = FilterText.OperatorOf(FilterText.NameOf(parameter));
        return @operator == "ne" || (@operator == "exists" && parameter.EndsWith("=false", StringComparison.Ordinal));
    }

    private QueryParts With(IReadOnlyList<Condition> conditions, IReadOnlyList<string> given) => this with
    {
        Conditions = conditions,
        Given = given,
        Filters = conditions is [Never] ? "" : FilterText.Write(ValueFilters.Of(conditions), given),
    };

    private QueryParts With(LambdaExpression key, List<SortKey> keys)
    {
        var order = keys.DistinctBy(each => each.Path).ToList();
        return order.Count <= MaxSortKeys
            ? this with { Order = order, KeysOfLastOrder = 1 }
            : throw Unsupported.Because(key, $"A query is sorted by at most {MaxSortKeys} members.");
    }

    private SortKey KeyOf(LambdaExpression key, bool isDescending)
    {
        var member = MemberFinder.Find(key, Document);
        if (!member.IsOrdered)
        {
            throw Unsupported.Because(key, "The stored values do not have the order that they have in C#, or a converter writes them. "
                + $"To sort by the stored JSON, call ListAsync(\"sort={member.Path}\").");
        }

        // Missing members come first, which is wrong if there can be negative numbers.
        if (member.OmitsDefault && (Numbers.IsNumber(member.ValueType) || member.ValueType.IsEnum))
        {
            throw Unsupported.Because(key, $"The member is not stored when it is 0. {Unsupported.WriteAlways}");
        }

        return new(member.Path, isDescending);
    }

    private sealed record SortKey(string Path, bool IsDescending)
    {
        public string Text => (IsDescending ? "-" : "") + FilterText.Encode(Path);
    }
}
