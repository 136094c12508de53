using NodaTime;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.Api.Queries.Requests;

/// <summary>The parsed query of a list request.</summary>
/// <param name="Filters">The query's filters in the language of URLs, as the client wrote them.</param>
/// <param name="Fields">The members to return of each document; null for whole documents.</param>
/// <param name="QueryKey">The parts of the query that all its pages share, as bytes for <see cref="Cursor"/>.</param>
public sealed record QueryRequest(
    DocumentQuery Query, IReadOnlyList<GivenFilter> Filters, IReadOnlyList<FieldPath>? Fields, ReadOnlyMemory<byte> QueryKey)
{
    public const int MaxFilters = 16;

    public const int MaxOffset = 10_000;

    /// <summary>
    /// Names that need an operator to be filters: a misspelt or misplaced parameter must not become a filter without matches.
    /// </summary>
    private static readonly string[] Reserved =
        ["limit", "cursor", "sort", "fields", "consistency", "maxStaleness", "minPosition", "timeout", "acks", "since", "include", "wait"];

    /// <summary>The query's filter in JSON; null if there is none.</summary>
    public JsonFilter? Where { get; init; }

    public bool IsFromBody { get; init; }

    /// <summary>The members to leave out of each document; null for none.</summary>
    public Omission? Omitted { get; private init; }

    /// <summary>Whether the client finds this page by an offset, even of 0, and so would miss the rest of a short page.</summary>
    public bool IsNumberedPage { get; private init; }

    /// <summary>Whether the query has a condition. <c>"where": {}</c> is none.</summary>
    public bool HasFilter => Query.Filters.Count > 0;

    /// <summary>The filters of both forms, each with the parameter that has it.</summary>
    public IEnumerable<(string Parameter, Filter Filter)> AllFilters =>
        Filters.Select(given => (given.Name, given.Filter)).Concat(Where is null ? [] : [(QueryField.Where.Name, Where.Filter)]);

    /// <summary>Whether the client has asked for parts. Otherwise a request that cannot finish gets an error.</summary>
    public bool AcceptsPart(HttpRequest request) => Query.After is not null || PreferHeader.AcceptsPart(request);

    /// <summary>Like <see cref="Read"/>, with the parameters that only a page of documents takes.</summary>
    public static QueryRequest? ReadList(QueryStringReader query, string collection, DocumentOptions options, PointInTime? at)
    {
        var offset = (int?)query.Number(".offset", 0, MaxOffset, "documents");
        var omitted = query.Text(".omit") is { } text ? ReadPaths(query, ".omit", text, Projection.MaxPaths) : null;
        if (omitted is not null && (query.Text("fields") is not null || omitted.Exists(path => path.IsMetadata)))
        {
            query.Refuse(".omit", $"'{query.NameOf(".omit")}' takes paths in the documents, and cannot be combined with 'fields'.");
        }

        if (!query.IsFromBody && query.Has("all", "true"))
        {
            query.Refuse(
                "all",
                "In a DELETE or PATCH of this URL, all=true is a confirmation and no filter, so a list does not take it. "
                + "To filter by a field named 'all', write all[eq]=true. Otherwise leave it out.");
        }

        if (Read(query, collection, options, at) is not { } list)
        {
            return null;
        }

        var skipped = list.Query.After is null ? offset : null; // a cursor includes the offset
        return list with
        {
            Query = list.Query with { Offset = skipped ?? 0 },
            IsNumberedPage = skipped is not null,
            Omitted = omitted is null ? null : new Omission(omitted),
        };
    }

    /// <summary>
    /// Call this last: all parameters that were not read yet are filters. Errors are recorded in <paramref name="query"/>.
    /// </summary>
    /// <param name="at">The restore point to read; null for the present.</param>
    /// <param name="shared">Further parameters that must be the same for all pages.</param>
    /// <param name="zone">See <see cref="FilterRules.Zone"/>.</param>
    public static QueryRequest? Read(
        QueryStringReader query,
        string collection,
        DocumentOptions options,
        PointInTime? at = null,
        IEnumerable<string>? shared = null,
        DateTimeZone? zone = null)
    {
        var rules = zone is null ? FilterRules.OfQuery : FilterRules.OfQuery with { Zone = zone };
        var limit = (int?)query.Number("limit", 1, options.MaxPageSize, "documents") ?? options.PageSize;
        var sort = query.Text("sort");
        var order = new QueryOrder(ReadSort(query, sort));
        var fields = query.Text("fields") is { } text ? ReadPaths(query, "fields", text, Projection.MaxPaths) : null;
        var cursor = query.Text("cursor");
        var rest = query.Rest();
        var filters = ReadFilters(query, rest, rules);
        var where = ReadWhere(query, rules);
        var queryKey = Pack([collection, sort ?? "", .. shared ?? [], .. (string[])(at is null ? [] : [at.Text])], rest, where);
        var after = cursor is null ? null : Cursor.Read(cursor, queryKey.Span);
        if (cursor is not null && (after is null || after.Keys.Count != order.Paths.Count))
        {
            query.Refuse(
                "cursor",
                "The cursor must be 'next' of the previous page, and the rest of the query must be the same. "
                + "The cursor of a preview continues only that preview. Without a cursor, the request starts again, "
                + "and a patch is applied to its earlier parts once more.");
        }

        if (query.Fault is not null)
        {
            return null;
        }

        var list = new DocumentQuery(collection, [.. filters.Select(given => given.Filter), .. where?.Filter.Conjuncts ?? []], order, after)
        {
            At = at,
            DocumentWork = where is null ? long.MaxValue : DocumentQuery.MaxDocumentWork,
            Limits = new QueryLimits(limit, options.MaxScan, options.MaxScanBytes),
        };
        return new QueryRequest(list, filters, fields, queryKey) { Where = where, IsFromBody = query.IsFromBody };
    }

    private static JsonFilter? ReadWhere(QueryStringReader query, FilterRules rules)
    {
        if (query.Where.IsEmpty)
        {
            return null;
        }

        var where = JsonFilter.Parse(query.Where.Span, rules, out var error);
        if (error is not null)
        {
            query.Refuse(Problems.InvalidRequest(QueryField.Where.Name, error.Detail) with { Path = $"/where{error.Place}" });
        }

        return where;
    }

    internal static List<GivenFilter> ReadFilters(
        QueryStringReader query, IReadOnlyList<KeyValuePair<string, string>> rest, FilterRules rules)
    {
        if (rest.Count > MaxFilters)
        {
            query.Refuse(
                rest[MaxFilters].Key,
                $"A URL takes at most {MaxFilters} filters. A body, as for POST _find, takes more, and many values in one condition: "
                + """{"where": {".id": {"$nin": ["a", "b"]}}}. """
                + "Do not split exclusions into several requests: each would select what the others exclude.");
        }

        var filters = new List<GivenFilter>();
        foreach (var (name, value) in rest.Take(MaxFilters))
        {
            if (Reserved.FirstOrDefault(known => IsReserved(known, name)) is { } meant)
            {
                var fault = name == meant
                    ? $"The parameter '{name}' is not taken here."
                    : $"There is no parameter '{name}'. Did you mean '{meant}'?";
                query.Refuse(name, $"{fault} To filter by a field named '{name}', write {name}[eq]={value}.");
            }
            else if (name is ".sort" or ".limit")
            {
                query.Refuse(name, $"Only an aggregation takes '{name}'. Elsewhere, write {name[1..]}, without the dot.");
            }
            else if (name is ".offset" or ".omit")
            {
                query.Refuse(name, $"Only a list of documents takes '{name}', as a parameter of its own.");
            }
            else if (UrlFilter.Parse(name, value, rules, out var error) is not { } filter)
            {
                query.Refuse(name, error);
            }
            else
            {
                new GivenFilter(name, value, filter).AddTo(filters);
            }
        }

        return filters;
    }

    /// <summary>Long names also match with a typing error or two, because they are unlikely to be names of members.</summary>
    private static bool IsReserved(string known, string name) =>
        known.Equals(name, StringComparison.OrdinalIgnoreCase)
            || (known.Length > 8 && SpellingSuggestion.Suggest(name, [known], "{0}").Length > 0);

    private static List<SortPath> ReadSort(QueryStringReader query, string? sort)
    {
        var paths = new List<SortPath>();
        foreach (var text in sort is null ? [] : FieldPath.SplitList(sort))
        {
            var descending = text.StartsWith('-');
            if (FieldPath.ParseSorted(descending ? text.AsSpan(1) : text, out var error) is not { } path)
            {
                query.Refuse("sort", error);
            }
            else if (path.IsEach)
            {
                query.Refuse("sort", "A list is sorted by single values, not by the elements of an array.");
            }
            else if (!paths.Exists(by => by.Path.Equals(FieldPath.Id))) // no two documents have the same id, so what follows has no effect
            {
                paths.Add(new(path, descending));
            }
        }

        if (paths.Count > QueryOrder.MaxPaths || paths.DistinctBy(p => p.Path).Count() != paths.Count)
        {
            query.Refuse("sort", $"A list is sorted by at most {QueryOrder.MaxPaths} paths, each named once: sort=-total,customer.name.");
        }

        return paths;
    }

    internal static List<FieldPath> ReadPaths(QueryStringReader query, string name, string text, int max)
    {
        var paths = new List<FieldPath>();
        foreach (var part in FieldPath.SplitList(text))
        {
            if (FieldPath.Parse(part, out var error) is { } path)
            {
                paths.Add(path);
            }
            else
            {
                query.Refuse(name, error);
            }
        }

        if (paths.Count > max)
        {
            query.Refuse(name, $"'{query.NameOf(name)}' takes at most {max} paths.");
        }

        return paths;
    }

    private static ReadOnlyMemory<byte> Pack(
        IEnumerable<string> shared, IReadOnlyList<KeyValuePair<string, string>> filters, JsonFilter? where)
    {
        var packed = new ByteWriter();
        var ordered = filters.OrderBy(f => f.Key, StringComparer.Ordinal).SelectMany(f => (string[])[f.Key, f.Value]);
        foreach (var text in shared.Concat(ordered))
        {
            packed.Blob(Encoding.UTF8.GetBytes(text));
        }

        if (where is not null)
        {
            packed.Blob([byte.MaxValue, .. SHA256.HashData(where.Canonical)]); // no text begins with that byte
        }

        return packed.Written;
    }
}
