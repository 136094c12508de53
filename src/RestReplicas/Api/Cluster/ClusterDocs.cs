using RestReplicas.Api.Changes;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Limits;
using RestReplicas.Api.OpenApi;
using RestReplicas.Api.Queries;
using RestReplicas.Backups.Files;
using RestReplicas.Telemetry;

namespace RestReplicas.Api.Cluster;

/// <summary>OpenAPI documentation of the routes under <c>/cluster</c>.</summary>
public static class ClusterDocs
{
    private static readonly ParameterDocs Node = new(
        "name", "path", "The node's name: a letter or digit, then letters, digits, `_`, `-` or `.`; at most 64.", "n1")
    {
        Pattern = "^[A-Za-z0-9][A-Za-z0-9_.-]{0,63}$",
        Length = (1, 64),
    };

    public static readonly RouteDocs Cluster = new(
        "getCluster",
        "The status of every node",
        "Asks each node for its status. A node that does not respond within a second is listed as unreachable.")
    {
        Responses = [new(200, "The nodes, in the order of their names.", ClusterExample.Json, typeof(ClusterBody))],
    };

    public static readonly RouteDocs Events = new(
        "followClusterEvents",
        "Follow the events of the cluster",
        "Server-sent events with the cluster's status as this node sees it: leader, term, voters, lease, damage and full disks. "
        + "Each event contains the whole status, and 'changed' lists the fields that changed. The first event is sent immediately. "
        + "Named events ('followers', 'process', 'access', 'transfer') are the other events that /cluster/history returns.")
    {
        Responses =
        [
            new(200, "The events.")
            {
                Text = (ServerSentEventWriter.MediaType, "retry: 1000\n\ndata: "
                    + """{"node":"n2","changed":["term","leader","leaderUrl"],"role":"follower","term":8"""
                    + ""","leader":"n3","leaderUrl":"http://127.0.0.1:8083","serving":false"""
                    + ""","voters":["n1","n2","n3"],"lease":"none","damage":null,"disputed":null,"storageLow":false"""
                    + ""","storageFull":false,"draining":false,"lastError":null}"""
                    + "\n\n"),
            },
        ],
        Headers = [ChangeDocs.Unbuffered],
        Problems = [ResourceLimit.Example(Resource.ClusterEvents)],
    };

    public static readonly RouteDocs History = new(
        "getClusterHistory",
        "Past events of the cluster",
        "This node's latest events, newest first, up to a thousand of each name. Each node stores only its own events, so ask all nodes. "
        + "'status': the cluster as the node saw it, as in /cluster/events; 'followers': the nodes that did not respond while it was the "
        + "leader; 'process': its starts and stops; 'access': administrative requests, changed keys and refusals; 'transfer': "
        + "why it handed leadership over.")
    {
        Parameters =
        [
            new("event", "query", "Only events of this name.", "status", [.. EventJournal.Names]),
            new("limit", "query", "The maximum number of events of each name.", "100") { Range = _ => (1, EventFile.MaxEvents) },
        ],
        Responses =
        [
            new(200, "The events.", """
                {"node":"n2","items":[
                 {"at":"2026-11-21T02:13:44.310Z","node":"n2","event":"status",
                  "changed":["role","term","leader","leaderUrl","serving"],"role":"leader","term":8,
                  "leader":"n2","leaderUrl":"http://127.0.0.1:8082","serving":true,"voters":["n1","n2","n3"],"lease":"held",
                  "damage":null,"disputed":null,
                  "storageLow":false,"storageFull":false,"draining":false,"lastError":null,"warnings":[]},
                 {"at":"2026-11-20T18:00:00.120Z","node":"n2","event":"process","state":"started","version":"1.0.0"}]}
                """, typeof(EventHistoryBody)),
        ],
    };

    public static readonly RouteDocs Transfer = OfLeader(
        new(
            "transferLeadership",
            "Hand leadership over",
            "Transfers leadership to the given voter, or the most up-to-date one. Writes wait a few milliseconds; none fails."),
        new(200, "The new leader.", """{"leader":"n2"}""", typeof(TransferBody)),
        "/cluster/transfer",
        "n9 is not a voter, or does not respond.",
        Problems.OutcomeUnknown(null, "The request was forwarded to the leader, but no response arrived.")) with
    {
        Parameters = [Node with { Name = "to", In = "query", Description = "The voter that should become the leader." }],
    };

    public static readonly RouteDocs AddVoter = ChangeVoters(
        "addVoter",
        "Make a learner a voter",
        "Start the node first, with the settings of the other nodes and a new name. It catches up as a learner (a read replica). "
            + "While the setting `Cluster:Voters` of a voter names only that voter, the status is 409. "
            + "For a node that votes already, nothing is changed, and the status is 200.");

    public static readonly RouteDocs RemoveVoter = ChangeVoters(
        "removeVoter",
        "Make a voter a learner",
        "The node keeps receiving the log, but does not vote. If it is the leader, it hands leadership over first.") with
    {
        Parameters = [Node with { Example = "old-node" }], // tools send the example as it is, so it is no usual name
    };

    public static readonly RouteDocs Level = OfLeader(
        new(
            "raiseLevel",
            "End an upgrade",
            "Turns on a new release's features once all nodes run it. They then write data that the previous release cannot read, "
            + "so a downgrade is impossible. Refused, with the reason, while a node has that release or does not respond."),
        new(200, "The upgrade is finished.", """{"position":"7.48214","level":8}""", typeof(LevelBody)),
        "/cluster/level",
        "n3 runs a release that reads levels up to 1. Upgrade it first.",
        NotInTime);

    public static readonly RouteDocs Backup = new(
        "getBackup",
        "Download a backup",
        "A SQLite file with every write that a majority had acknowledged before the request, and without the node's identity. "
        + "Writes continue meanwhile. 'recover --from FILE' creates a cluster from it. `Reads:Backups` limits concurrent downloads.")
    {
        Parameters =
        [
            new(BackupHandler.OwnState, "query", "true: this node's state, even if it lacks writes.", "false", ["true", "false"]),
        ],
        Responses =
        [
            new(
                200,
                "The file. Its name has its last position: n2-7.48213.db.",
                null,
                null,
                new HeaderDocs("Content-Disposition", "The file name.", "attachment; filename=n2-7.48213.db"),
                new HeaderDocs(
                    BackupDigest.Header,
                    "The SHA-256 of the file, which the node has checked (RFC 9530).",
                    "sha-256=:X48E9qOokqqrvdts8nOJRJN3OWDUoyWxBf7kbu9DBPE=:"))
            {
                Text = (BackupHandler.MediaType, null),
            },
        ],
        Problems =
        [
            ResourceLimit.Example(Resource.Backups), Problems.NoData(), BackupHandler.Unconfirmed, Problems.DamagedState(),
            Problems.StorageFull(),
        ],
    };

    public static readonly RouteDocs Compact = new(
        "compactNode",
        "Return a node's unused disk space",
        "The node replaces its database with a copy that has no unused pages, and saves nothing meanwhile. A leader hands over first. "
        + "Send the request to that node. GET /cluster shows the progress. 'restreplicas cluster compact' does this for each node in turn.")
    {
        Parameters =
        [
            Node with { Example = "full-node" }, // tools send the example as it is, so it is no usual name
            new(CompactionHandler.Pause, "query", "true: also if all writes must pause, as with one voter.", "false", ["true", "false"]),
        ],
        Responses =
        [
            new(
                200,
                "The node uses the copy.",
                """{"node":"full-node","bytesBefore":912000000,"bytesAfter":148000000}""",
                typeof(CompactionBody)),
        ],
        Problems =
        [
            Problems.Refused("Without n2, no majority of the voters is ready, so all writes would pause for about 6 seconds."),
            Problems.DamagedState(),
            Problems.StorageFull(),
        ],
    };

    public static readonly RouteDocs Queries = new(
        "getQueryShapes", "The costliest queries here",
        "The queries that this node has run since its start, by their total time. Queries that differ only in values count together.")
    {
        Parameters = [new("limit", "query", "The maximum number of shapes.", "20") { Range = _ => (1, QueryStatistics.MaxShapes) }],
        Responses =
        [
            new(
                200,
                "The query shapes, the costliest first.",
                """{"node":"n1","since":"2026-11-21T20:00:00.000Z","items":[{"collection":"orders","filteredBy":["email"],"sortedBy":[],"""
                + """ "groupedBy":[],"index":null,"key":"shop","count":412,"totalMs":9270.5,"documentsRead":12360000,"""
                + """ "suggestedIndexes":[{"name":"by-email","paths":["email"]}]}]}""",
                typeof(QueryShapesBody)),
        ],
    };

    public static readonly RouteDocs RolledBack = new(
        "getRolledBack", "Writes that were rolled back here",
        "Writes that were in this node's log but not in a later leader's, newest first. None was acknowledged with acks=majority.")
    {
        Parameters =
        [
            new("limit", "query", "The maximum number of writes.", "100") { Range = limits => (1, limits.Documents.MaxPageSize) },
        ],
        Responses =
        [
            new(
                200,
                "The writes, with their bodies as strings.",
                """{"items":[{"position":"6.48200","timestamp":"2026-11-21T20:00:00.000Z","changes":["""
                + """{"change":"put","collection":"books","id":"edda","body":"{}"}]}],"more":false}""",
                typeof(RolledBackBody)),
        ],
    };

    private static Problem NotInTime => Problems.OutcomeUnknown(new(new(7), 48214), "The change was not committed in time.");

    private static RouteDocs ChangeVoters(string id, string summary, string description) => OfLeader(
        new(id, summary, $"{description} Only one change runs at a time. It is refused if too few voters would be available."),
        new(
            200,
            "The change is committed. The body has the new voters.",
            """{"position":"7.48214","voters":["n1","n2","n3","n4"]}""",
            typeof(VotersBody)),
        "/cluster/voters/n4",
        "n4 has not caught up as a learner.",
        NotInTime) with
    {
        Parameters = [Node],
    };

    /// <summary>
    /// Describes a request that only the leader can execute, so that other nodes redirect to its <paramref name="path"/>.
    /// </summary>
    private static RouteDocs OfLeader(RouteDocs docs, ResponseDocs done, string path, string refusal, Problem unknown) => docs with
    {
        Responses = [done, SharedDocs.RedirectTo(path)],
        Problems = [Problems.Refused(refusal), Problems.NoLeader("No leader is known."), unknown],
    };
}
