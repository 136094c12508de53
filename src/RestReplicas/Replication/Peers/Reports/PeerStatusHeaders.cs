using System.Net.Http.Headers;
using RestReplicas.Replication.Peers.Headers;
using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Replication.Peers.Reports;

/// <summary>The members of <see cref="PeerStatus"/> that are sent in headers.</summary>
public static class PeerStatusHeaders
{
    /// <summary>
    /// The leader of a restored cluster also sends this header with every request, so that its followers record the cluster's origin.
    /// </summary>
    public const string RestoredFromHeader = "Replica-Restored-From";

    private const string NameHeader = "Replica-Cluster-Name";
    private const string VersionHeader = "Replica-Version";
    private const string LeaderAgoHeader = "Replica-Leader-Ago";
    private const string ReplacedByHeader = "Replica-Replaced-By";
    private const string OriginHeader = "Replica-Origin";
    private const string WarningsHeader = "Replica-Warnings";

    /// <summary>The maximum length of the warnings, in characters. HTTP clients limit the size of headers.</summary>
    private const int MaxWarningsLength = 16 * 1024;

    public static void Write(PeerStatus status, IHeaderDictionary headers)
    {
        headers[NameHeader] = status.ClusterName;
        headers[VersionHeader] = status.Version;
        headers[PeerLevel.MaxLevelHeader] = PeerLevel.Text(status.MaxLevel);
        headers[PeerLevel.LogHeader] = PeerLevel.Text(status.Level);
        headers[RestoredFromHeader] = status.RestoredFrom.Count > 0 ? Join(status.RestoredFrom) : null;
        headers[OriginHeader] = status.Origin;
        headers[LeaderAgoHeader] = status.LeaderAgo?.TotalMilliseconds.ToString("F0", CultureInfo.InvariantCulture);
        headers[ReplacedByHeader] = status.ReplacedBy?.ToString();
        headers[WarningsHeader] = FormatWarnings(status.Warnings);
        headers[AddressList.Header] = AddressList.FormatHeader(status.KnownPeers);
    }

    public static PeerStatus Read(PeerStatus status, HttpResponseHeaders headers) => status with
    {
        ClusterName = Value(headers, NameHeader),
        Version = Value(headers, VersionHeader),
        MaxLevel = PeerLevel.Read(Value(headers, PeerLevel.MaxLevelHeader)),
        Level = PeerLevel.Read(Value(headers, PeerLevel.LogHeader)),
        RestoredFrom = ReadIds(Value(headers, RestoredFromHeader)),
        Origin = Value(headers, OriginHeader),
        LeaderAgo = double.TryParse(Value(headers, LeaderAgoHeader), NumberStyles.None, CultureInfo.InvariantCulture, out var ago)
            ? TimeSpan.FromMilliseconds(Math.Min(ago, int.MaxValue))
            : null,
        ReplacedBy = ReadIds(Value(headers, ReplacedByHeader)) is [var id] ? id : null,
        Warnings = ReadWarnings(Value(headers, WarningsHeader)),
        KnownPeers = AddressList.ParseHeader(Value(headers, AddressList.Header)),
    };

    public static string Join(IEnumerable<ClusterId> ids) => string.Join(", ", ids);

    /// <summary>Ignores text that is not an id.</summary>
    public static IReadOnlyList<ClusterId> ReadIds(string? text) =>
    [
        .. (text ?? "").Split(',', StringSplitOptions.TrimEntries)
            .Select(id => Guid.TryParseExact(id, "N", out var value) ? new ClusterId(value) : (ClusterId?)null)
            .OfType<ClusterId>(),
    ];

    private static string? Value(HttpResponseHeaders headers, string name) =>
        headers.TryGetValues(name, out var values) ? string.Join(", ", values) : null;

    /// <summary>Returns null if there are no warnings, or if they are too long.</summary>
    private static string? FormatWarnings(IReadOnlyList<string> warnings)
    {
        if (warnings.Count == 0)
        {
            return null;
        }

        // JSON escapes the characters that a header cannot contain.
        var json = JsonSerializer.Serialize(warnings);
        return json.Length <= MaxWarningsLength ? json : null;
    }

    private static string[] ReadWarnings(string? json)
    {
        if (json is null)
        {
            return [];
        }

        try
        {
            return JsonSerializer.Deserialize<string[]>(json) ?? [];
        }
        catch (JsonException)
        {
            return [];
        }
    }
}
