using RestReplicas.Api.Errors;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Queries.Hints;

/// <summary>Explains why a query has ended before its answer was whole, and how to get all of it.</summary>
internal static class StopHints
{
    public const string InParts = "To get the answer in parts, send the header Prefer: partial, and follow 'next'.";

    public const string SumsInParts = "To get the answer in parts, send the header Prefer: partial, follow 'next', and add up the parts.";

    /// <summary>Returns the refusal of a query that has stopped.</summary>
    /// <param name="otherWay">A sentence with another way to the answer; null if there is none.</param>
    public static Problem Refuse(string effect, QueryStop stop, DocumentQuery query, DocumentReader reader, string? otherWay = null) =>
        stop == QueryStop.Busy ? Problems.NoTurn() : Problems.NeedsIndex(Join(Of(effect, stop, query, reader), otherWay)!, stop);

    /// <summary>Returns the hint of a part that the client has asked for; null if the query has not stopped.</summary>
    public static string? OfPart(QueryStop? stop, DocumentQuery query, DocumentReader reader) =>
        stop is null ? null : Of("This response is a part", stop.Value, query, reader);

    /// <param name="effect">What the response lacks, as the beginning of a sentence.</param>
    public static string Of(string effect, QueryStop stop) => effect + stop switch
    {
        QueryStop.Time => ", because the time was too short. Allow more milliseconds with timeout in the URL, such as timeout=30000.",
        QueryStop.ScanLimit => ", because this node has the setting Documents:MaxScan or Documents:MaxScanBytes. "
            + "Without them, a query runs until its timeout.",
        QueryStop.Disk => ", because writes filled the WAL before the timeout (Storage:MaxWalBytes), or the disk is low.",
        QueryStop.Busy => ", because the query waited for other long queries. Send fewer at a time, or a longer timeout.",
        _ => ", because the groups need more memory than is free (Reads:GroupBytes, which concurrent aggregations share). "
            + "Group by fewer values, or narrow the filters.",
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
