using RestReplicas.Api.Cluster;
using RestReplicas.Api.LeaderRouting;

namespace RestReplicas.Operations.Connections;

/// <summary>The commands' questions about a response to <c>GET /cluster</c>.</summary>
internal static class ClusterBodyExtensions
{
    extension(ClusterBody state)
    {
        /// <summary>The node that was asked.</summary>
        public ClusterNode Own => state.Find(state.Node)!;

        public Uri? LeaderUri => ParseUrl(state.LeaderUrl);

        /// <summary>Whether all voters respond, and none of them leads.</summary>
        public bool IsLeaderless =>
            state.Leader is null
            && (state.Quorum || state.Cluster is null)
            && state.Nodes.All(node => node.Reachable || !(node.Voter || state.Cluster is null));

        public bool HasMixedReleases => state.Nodes.Where(node => node.Reachable).DistinctBy(node => node.Version).Count() > 1;

        /// <summary>The advice if other nodes reach the leader but this program does not; otherwise null.</summary>
        public string? LeaderObstacle => state is { Leader: { } name, LeaderUri: { } url } && name != state.Node
            ? LeaderPortWatch.Describe(name, url.GetLeftPart(UriPartial.Authority)).Detail
            : null;

        /// <summary>Returns null if the JSON is no status of a node.</summary>
        public static ClusterBody? Read(JsonNode? json) =>
            json.Deserialize<ClusterBody>(JsonSerializerOptions.Web) is { Nodes: not null, Own: not null } read ? read : null;

        public ClusterNode? Find(string name) => state.Nodes.FirstOrDefault(node => node.Name == name);

        /// <summary>
        /// Returns a line for each failing check, each after a line break, to explain a wait. It leaves out missing votes,
        /// because a deployment gives nodes their votes later.
        /// </summary>
        public string DescribeWarnings() => string.Concat(
            ClusterChecks.Run(state)
                .Where(check => check.State == CheckStates.Warning && check.Topic != Topics.Voters.Name)
                .Select(check => $"\n- {check}"));

        /// <summary>Returns a sentence for each copy that a node is working on.</summary>
        /// <param name="purpose">One of <see cref="RestReplicas.Common.CopyPurposes"/>; null for all.</param>
        public IEnumerable<string> DescribeCopies(string? purpose = null) =>
            from node in state.Nodes
            from copy in node.Copies ?? []
            where purpose is null || copy.Purpose == purpose
            select $"{node.Name}: {copy}.";
    }

    extension(ClusterNode node)
    {
        public Uri? PublicUri => ParseUrl(node.PublicUrl);

        public bool IsReady => node is { Reachable: true, Draining: not true, Damage: null, LagMs: < ClusterChecks.MaxLagMs };

        /// <param name="effect">One of <see cref="Effects"/>.</param>
        public Finding? FindingWith(string effect) => node.Findings?.FirstOrDefault(each => each.Effect == effect);
    }

    private static Uri? ParseUrl(string? url) => Uri.TryCreate(url, UriKind.Absolute, out var parsed) ? parsed : null;
}
