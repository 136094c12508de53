using RestReplicas.Client.Filters;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client.Queries;

/// <summary>A node's limits for a URL. The field <c>filters</c> of a body has the same limits.</summary>
internal static class UrlLimits
{
    public const int MaxFilters = 16;

    /// <summary>A request line has at most 8,192 bytes. The rest is for the method, the version, the timeout and the consistency.</summary>
    private const int MaxLength = 8100;

    /// <summary>The cursor of a bulk change has an id and a position.</summary>
    private const int MaxCursorOfChange = 256;

    /// <summary>A character has up to three bytes, and each is escaped as three characters.</summary>
    private const int MaxEscapedLength = 9;

    /// <summary>The steps of a bulk change must all have one form, because they share an idempotency key.</summary>
    public static bool Allow(Request request)
    {
        var reserved = ReservedParameters.Of(request);
        var parameters = request.Query.Parameters.Where(parameter => !(request.IsWrite && parameter.Name == "cursor")).ToList();
        var room = MaxLength - request.Path.Length - (request.IsWrite ? MaxCursorOfChange : 0);
        return Fit(parameters, room) && Allow(parameters.FindAll(parameter => !reserved.Contains(parameter.Name)));
    }

    public static bool Allow(List<QueryParameter> filters) =>
        filters.Count <= MaxFilters && !filters.Exists(HasTooManyValues) && Fit(filters, MaxLength);

    private static bool HasTooManyValues(QueryParameter filter) =>
        filter.Operator is FilterOperator.In or FilterOperator.Nin
        && filter.Value.AsSpan().Count(',') >= QueryParameter.MaxValues
        && ValueLists.ValuesOf(filter)?.Count > QueryParameter.MaxValues;

    /// <summary><see cref="Uri"/> escapes what a program has not, such as spaces and quotes.</summary>
    private static bool Fit(List<QueryParameter> parameters, int room)
    {
        var query = QueryParameter.Join(parameters);
        var isShort = query.Length < room / MaxEscapedLength;
        return isShort || (query.Length < room && new Uri($"http://node/?{query}").Query.Length <= room);
    }
}
