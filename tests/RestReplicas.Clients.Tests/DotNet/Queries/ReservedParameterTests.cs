namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>Filters in strings on fields that are named like a parameter of some route.</summary>
[Collection(OutsideClients.Name)]
public sealed class ReservedParameterTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    [Fact]
    public async Task An_undo_and_a_restore_refuse_preview_and_the_advised_filter_works()
    {
        var drafts = await Given<Draft>("""{"preview":true}""", """{"preview":false}""");
        var request = (await drafts.Where(d => d.Min == 0).DeleteUndoablyAsync(all: true, cancellationToken: Cancelled)).Request!;
        Func<Task>[] calls =
        [
            () => drafts.UndoAsync(request, $"preview=true", cancellationToken: Cancelled),
            () => drafts.UndoAsync(request, $"preview=false", cancellationToken: Cancelled),
            () => drafts.RestoreAsync(DateTimeOffset.UnixEpoch, $"preview=true", cancellationToken: Cancelled),
        ];

        foreach (var call in calls)
        {
            Assert.Matches(@"PreviewUndoAsync.*preview\[eq]", (await Assert.ThrowsAsync<ArgumentException>(call)).Message);
        }

        Assert.Equal(1, (await drafts.UndoAsync(request, $"preview[eq]=true", cancellationToken: Cancelled)).Restored);
        Assert.Equal("0", await Ids(drafts.Query()));
    }

    [Fact]
    public async Task A_name_that_only_another_route_reserves_is_a_filter_also_in_a_body()
    {
        var drafts = await Given<Draft>("""{"preview":true,"min":5}""", """{"preview":false,"min":5}""", """{"preview":true}""");

        Assert.Equal("0", await Ids(drafts.Where($"preview=true&min=5").Where(d => d.Min != 7)));
    }

    [Fact]
    public async Task A_count_applies_a_filter_that_is_named_like_a_parameter_of_aggregations()
    {
        var drafts = await Given<Draft>("""{"min":5}""", """{"min":6}""");

        Assert.Equal(1, await drafts.Where($"min=5").CountAsync(Cancelled));
    }

    private sealed record Draft(bool Preview, int Min);
}
