namespace RestReplicas.Api.Queries.Requests;

/// <summary>Points out that "greater than" a second or a minute leaves out all writes of that second or minute.</summary>
internal static class PeriodHints
{
    public static string? Of(QueryRequest list)
    {
        var inUrl = list.Filters.Where(given => given.Name == ".updatedAt[gt]").Select(given => Of(given.Value.Trim('"'), "gt", "gte"));
        return inUrl.Append(Of(list.Where?.UpdatedAfter, "$gt", "$gte")).FirstOrDefault(hint => hint is not null);
    }

    private static string? Of(string? bound, string greater, string greaterOrEqual)
    {
        if (bound is null || TimePeriod.Parse(bound) is not { IsWithinDay: true } period || period.End == period.From + 1)
        {
            return null;
        }

        return $"A time without decimals stands for its whole second or minute, so {greater} leaves out the writes up to "
            + $"{Rfc3339.Of(period.End - 1)}. To include them, use {greaterOrEqual}.";
    }
}
