namespace RestReplicas.Configuration.Loading;

/// <summary>Applies log levels that users have set for the name that a category had in an earlier release.</summary>
internal static class FormerLogCategories
{
    internal static readonly IReadOnlyList<(string Former, string Current)> Renamed =
    [
        ("RestReplicas.Api.Http.ResponseBudget", "RestReplicas.Api.Limits.Admission"),
        ("RestReplicas.Api.Limits.ResponseBudget", "RestReplicas.Api.Limits.Admission"),
        ("RestReplicas.Api.OtherClusters.LeaderSpreader", "RestReplicas.Api.Neighbours.LeaderSpreader"),
        ("RestReplicas.Cluster.ClusterEvents", "RestReplicas.Api.Cluster.ClusterEventsHandler"),
        ("RestReplicas.Cluster.Node", "RestReplicas.Replication.Node"),
        ("RestReplicas.Documents.Feeds.ChangeFeed", "RestReplicas.Api.Changes.ChangeFeedHandler"),
        ("RestReplicas.Documents.ProblemPages", "RestReplicas.Api.Errors.ProblemMiddleware"),
        ("RestReplicas.Lease.LeaseContender", "RestReplicas.Lease.LeaseClient"),
        ("RestReplicas.Peers.PeerDesk", "RestReplicas.Api.Peers.PeerRequestHandler"),
        ("RestReplicas.Peers.SnapshotFetcher", "RestReplicas.Replication.SnapshotFetcher"),
        ("RestReplicas.Rehearsing.Rehearsal", "RestReplicas.Warmup.FailoverWarmup"),
        ("RestReplicas.Replication.Sweeper", "RestReplicas.Replication.HiddenDocumentRemover"),
        ("RestReplicas.Storage.ReplicaStore", "RestReplicas.Storage.DatabaseWriter"),
        ("RestReplicas.Storage.SnapshotFiles", "RestReplicas.Storage.Snapshots.SnapshotCreator"),
    ];

    /// <summary>Copies the rule for a former name to the current name, unless the current name has a rule of its own.</summary>
    public static void Apply(LoggerFilterOptions options)
    {
        foreach (var rules in options.Rules.ToLookup(rule => rule.ProviderName))
        {
            foreach (var (former, current) in Renamed)
            {
                // Choose the rule as the framework does: the one with the longest category, and among equal ones the last.
                var rule = rules.Reverse().Where(rule => Matches(rule, former)).MaxBy(rule => rule.CategoryName?.Length ?? 0);
                if (rule is not null && !Matches(rule, current) && !rules.Any(other => Matches(other, current) && !Matches(other, former)))
                {
                    options.Rules.Add(new(rule.ProviderName, current, rule.LogLevel, rule.Filter));
                }
            }
        }
    }

    /// <summary>A rule applies to all categories that begin with the rule's category, which may contain one <c>*</c>.</summary>
    private static bool Matches(LoggerFilterRule rule, string category)
    {
        var parts = (rule.CategoryName ?? "").Split('*', 2);
        return category.StartsWith(parts[0], StringComparison.OrdinalIgnoreCase)
            && (parts.Length == 1 || category.EndsWith(parts[1], StringComparison.OrdinalIgnoreCase));
    }
}
