namespace RestReplicas.Replication.Peers;

internal static partial class PeerLogMessages
{
    [LoggerMessage(101, LogLevel.Information, "{Peer} responds")]
    public static partial void PeerAnswers(this ILogger log, NodeName peer);

    [LoggerMessage(102, LogLevel.Warning, "{Peer} does not respond: {Reason}")]
    public static partial void PeerSilent(this ILogger log, NodeName peer, string? reason);

    [LoggerMessage(103, LogLevel.Error, "{Peer} at {Url} refuses this node's Cluster:Secret; all nodes of a cluster need the same one")]
    public static partial void PeerRefusesSecret(this ILogger log, NodeName peer, Uri? url);

    [LoggerMessage(
        104, LogLevel.Error, "{Peer} at {Url} belongs to another cluster: its data does not come from the same bootstrap as this node's")]
    public static partial void PeerOfOtherCluster(this ILogger log, NodeName peer, Uri? url);

    [LoggerMessage(105, LogLevel.Error, "{Peer} sent a response that this version cannot read: {Reason}")]
    public static partial void PeerMalformed(this ILogger log, NodeName peer, string? reason);

    [LoggerMessage(106, LogLevel.Error, "Refused {Peer} at {Remote}: it did not send this cluster's secret (Cluster:Secret)")]
    public static partial void SecretRefused(this ILogger log, string peer, System.Net.IPAddress? remote);

    [LoggerMessage(107, LogLevel.Information, "Requests of {Peer} at {Remote} are accepted again")]
    public static partial void RequestAccepted(this ILogger log, string peer, System.Net.IPAddress? remote);

    [LoggerMessage(108, LogLevel.Error, "Refused a request of {Peer} at {Remote}: {Reason}")]
    public static partial void RequestGarbled(this ILogger log, string peer, System.Net.IPAddress? remote, string reason);

    [LoggerMessage(109, LogLevel.Information, "Snapshot at {Position} of {Peer}: {Present} of {Bytes} bytes received")]
    public static partial void SnapshotProgress(this ILogger log, Position position, NodeName peer, long present, long bytes);

    [LoggerMessage(110, LogLevel.Information, "Snapshot at {Position} of {Peer}: all {Bytes} bytes received after {Milliseconds} ms")]
    public static partial void SnapshotReceived(this ILogger log, Position position, NodeName peer, long bytes, long milliseconds);

    [LoggerMessage(111, LogLevel.Warning, "Snapshot at {Position} of {Peer} could not be fetched: {Reason}")]
    public static partial void SnapshotNotReceived(this ILogger log, Position position, NodeName peer, string reason);

    [LoggerMessage(112, LogLevel.Error, "The file received as snapshot at {Position} of {Peer} is damaged and was deleted: {Reason}")]
    public static partial void SnapshotDamaged(this ILogger log, Position position, NodeName peer, string reason);

    [LoggerMessage(113, LogLevel.Error, "Refused a connection to the peer listener: {Remote} {Reason}")]
    public static partial void CertificateRefused(this ILogger log, string remote, string reason);

    [LoggerMessage(
        114, LogLevel.Warning, "{Peer} reports the URL {Url}, but this node has no Tls:Authority, so it continues to use {Known}")]
    public static partial void PeerNeedsTls(this ILogger log, NodeName peer, string url, Uri? known);

    [LoggerMessage(EventId = 115, Message = "No stream to {Peer} could be opened, so its batches come as single requests: {Reason}")]
    public static partial void StreamNotOpened(this ILogger log, LogLevel level, NodeName peer, string reason);

    [LoggerMessage(118, LogLevel.Information, "A stream to {Peer} is open now, and carries its batches")]
    public static partial void StreamRecovered(this ILogger log, NodeName peer);

    [LoggerMessage(116, LogLevel.Debug, "The stream of batches from {Peer} has ended: {Reason}")]
    public static partial void StreamEnded(this ILogger log, NodeName peer, string reason);

    [LoggerMessage(117, LogLevel.Warning, "Closed the stream of {Peer}, which will repeat its batch: {Reason}")]
    public static partial void FrameRefused(this ILogger log, NodeName peer, string reason);

    [LoggerMessage(119, LogLevel.Information, "Pushes to {Peer} fail, and are retried: {Reason}")]
    public static partial void PushRetriesBegan(this ILogger log, NodeName peer, string reason);

    [LoggerMessage(120, LogLevel.Information, "Pushes to {Peer} {Outcome} (retries: {Retries}, circuit breaks: {CircuitBreaks})")]
    public static partial void PushRetriesEnded(this ILogger log, NodeName peer, string outcome, long retries, long circuitBreaks);

    [LoggerMessage(121, LogLevel.Error, "The address of {Peer}, {Url}, is not a peer port; Cluster:Voters needs that node's Node:PeerUrl")]
    public static partial void NotPeerPort(this ILogger log, NodeName peer, string? url);
}
