using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Queries.Hints;

/// <summary>Explains why a query has ended before its answer was whole, and how to get all of it.</summary>
internal static class StopHints
{
    /// <param name="effect">What the response lacks, as the beginning of a sentence.</param>
    public static string Of(string effect, QueryStop stop) => effect + stop switch
    {
        QueryStop.Time => ", because the time was too short. Allow more milliseconds with timeout in the URL, such as timeout=30000.",
        QueryStop.ScanLimit => ", because this node has the setting Documents:MaxScan or Documents:MaxScanBytes. "
            + "Without them, a query runs until its timeout.",
        QueryStop.Disk => ", because writes filled the WAL before the timeout (Storage:MaxWalBytes), or the disk is low.",
        QueryStop.Busy => ", because the query waited for other long queries. Send fewer at a time, or a longer timeout.",
        _ => ", because the groups need more memory than is free (Reads:GroupBytes, which concurrent aggregations share).",
    };

    /// <summary>Also names the indexes that would serve the query's filters.</summary>
    public static string Of(string effect, QueryStop stop, DocumentQuery query, DocumentReader reader)
    {
        if (query.At is not null || query.Filters is [] || stop == QueryStop.Memory)
        {
            return Of(effect, stop);
        }

        var wanted = new WantedIndexes(DocumentSample.Read(reader, query.Collection));
        var paths = wanted.Missing(query.Filters, reader.Indexes(query.Collection).Indexes).ConvertAll(path => $"'{path}'");
        return Of(effect, stop) + (paths is [] ? "" : $" An index on {string.Join(" and one on ", paths)} would find matches directly.");
    }

    public static string? Join(string? first, string? second) => first is null || second is null ? first ?? second : $"{first} {second}";
}
