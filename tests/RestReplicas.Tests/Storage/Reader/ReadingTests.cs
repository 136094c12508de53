using RestReplicas.Storage.Log;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Reader;

public sealed class ReadingTests : StoreTest
{
    [Fact]
    public async Task A_document_body_is_read_back_byte_for_byte()
    {
        byte[] odd = [0, 255, 10, 13, 34, .. Enumerable.Range(0, 70_000).Select(i => (byte)i)];
        await World.SaveAndApply(
            CommandEntry(1, 1, new(null, [new Change.Put("things", "odd", null, odd)])),
            CommandEntry(1, 2, new(null, [new Change.Put("things", "none", null, default)])));
        Assert.Equal(odd, World.Reader.Get("things", "odd").Document!.Body);
        Assert.Empty(World.Reader.Get("things", "none").Document!.Body);
        Assert.Null(World.Reader.Get("Things", "odd").Document);
    }

    [Fact]
    public async Task A_page_respects_the_byte_limit_but_has_at_least_one_document()
    {
        World = new(new() { MaxPageBytes = 2500 });
        await World.SaveAndApply(
            [.. Enumerable.Range(1, 5).Select(i => CommandEntry(1, i, Put($"d{i}", new string('x', i == 4 ? 9000 : 1000))))]);
        var (_, items, more) = World.List("things", null, 100);
        Assert.Equal(("d1 d2", true), (string.Join(' ', items.Select(d => d.Id)), more));
        (_, items, more) = World.List("things", "d3", 100);
        Assert.Equal(("d4", true), (items.Single().Id, more));
        (_, items, more) = World.List("things", "d4", 100);
        Assert.Equal(("d5", false), (items.Single().Id, more));
    }

    [Fact]
    public async Task A_log_position_is_reported_as_Committed_or_Lost_or_Pending_or_Unknown_based_on_the_terms_in_the_log()
    {
        await World.Save(Noop(1, 1), CommandEntry(1, 2, Put("a")), Noop(4, 3), CommandEntry(4, 4, Delete("zz")), Noop(4, 5));
        await World.ApplyThrough(4);
        Assert.Equal(new PositionState.Committed(null), Fate(1, 1));
        Assert.IsType<Outcome.Done>(Assert.IsType<PositionState.Committed>(Fate(1, 2)).Outcome);
        Assert.Equal(new PositionState.Committed(new Outcome.NotFound(0)), Fate(4, 4));
        Assert.IsType<PositionState.Lost>(Fate(1, 3));
        Assert.IsType<PositionState.Lost>(Fate(2, 3));
        Assert.IsType<PositionState.Lost>(Fate(9, 2));
        Assert.IsType<PositionState.Pending>(Fate(4, 5));
        Assert.IsType<PositionState.Lost>(Fate(3, 5));
        Assert.IsType<PositionState.Unknown>(Fate(4, 6));
        Assert.IsType<PositionState.Unknown>(Fate(9, long.MaxValue));
        Assert.IsType<PositionState.Committed>(Fate(0, 0));
        Assert.IsType<PositionState.Lost>(Fate(1, 0));
    }

    private PositionState Fate(long term, long index) => World.Reader.StateOf(new(new(term), index));
}
