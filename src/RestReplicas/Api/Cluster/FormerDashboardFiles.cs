namespace RestReplicas.Api.Cluster;

/// <summary>
/// Redirects the URLs that the dashboard's files had in earlier releases. During an upgrade, a load balancer may get the page from an old
/// node, and its files from a new one.
/// </summary>
internal static class FormerDashboardFiles
{
    /// <summary>The former and the current paths, below <c>/dashboard/</c>.</summary>
    internal static readonly IReadOnlyList<(string Former, string Current)> Moved =
    [
        ("cluster/words.js", "cluster/sentences.js"),
        ("data/members.js", "data/fields.js"),
        ("data/moment.js", "data/restore-point.js"),
        ("data/words.js", "data/formatting.js"),
        ("documents/undo.js", "documents/deletion.js"),
        ("list/undoing.js", "list/undo.js"),
        ("rules/choices.js", "constraints/choices.js"),
        ("rules/draft.js", "constraints/draft.js"),
        ("rules/indexes.js", "constraints/indexes.js"),
        ("rules/indexing.js", "constraints/indexing.js"),
        ("rules/misfits.js", "constraints/misfits.js"),
        ("rules/outline.js", "constraints/outline.js"),
        ("rules/proposal.js", "constraints/proposal.js"),
        ("rules/rules.css", "constraints/constraints.css"),
        ("rules/schema.js", "constraints/schema.js"),
        ("rules/schemas.js", "constraints/schemas.js"),
        ("sums/chart.js", "totals/chart.js"),
        ("sums/choice.js", "totals/choice.js"),
        ("sums/groups.js", "totals/groups.js"),
        ("sums/sums.css", "totals/totals.css"),
        ("sums/sums.js", "totals/totals.js"),
    ];

    public static void Map(IEndpointRouteBuilder routes, string[] methods)
    {
        foreach (var (former, current) in Moved)
        {
            // The location is relative, because a proxy may publish the node below a path.
            routes.MapMethods($"/dashboard/{former}", methods, () => TypedResults.Redirect($"../{current}"))
                .ExcludeFromDescription()
                .AllowAnonymous();
        }
    }
}
