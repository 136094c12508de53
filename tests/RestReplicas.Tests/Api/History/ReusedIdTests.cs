using Dapper;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Tests.Api.History;

/// <summary>A night is booked and deleted. Then a hold with the same id expires, which hides only the versions of the hold.</summary>
[Tier(Tier.Full)]
public sealed class ReusedIdTests : IAsyncLifetime
{
    private const string Night = "/v1/nights/n";
    private const string Booking = """{"guest":"ann"}""";

    private WebCluster _cluster = null!;
    private WebNode _node = null!;

    public static MatrixTheoryData<string, int, bool> Cases => new(["guest=ann", "all=true"], [1, 3], [false, true]);

    public async ValueTask InitializeAsync()
    {
        _cluster = await HistoryRequests.StartCluster(1);
        _node = await _cluster.Leader();
        (await _node.Put(Night, Booking)).Is(201);
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task The_deleted_document_stays_readable_and_an_undo_restores_it_alone(string query, int versions, bool removesRows)
    {
        if (!removesRows)
        {
            await _node.KeepHiddenRows();
        }

        var deletion = (await _node.Send("DELETE", $"/v1/nights?{query}")).Is(200);
        for (var hold = 0; hold < 2; hold++)
        {
            var held = await HoldUntilExpired(versions);
            await Eventually.Holds(() => !removesRows || _node.Reader.GetEvenIfHidden("nights", "n") is null);

            Assert.Equal(Booking, (await _node.Get($"{Night}?.at={deletion["Replica-At"]}")).Is(200).Text);
            (await _node.Get($"{Night}?.at={held}")).Is(404);
            Assert.Equal(Booking, await Versions());
        }

        Assert.Equal("1", (await _node.Undo("nights", deletion)).Is(200).Field("restored"));
        await Eventually.Holds(() => CountFormerVersions() == 1);
        Assert.Equal($"{Booking},{Booking}", await Versions());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task An_undo_does_not_restore_a_document_that_was_deleted_after_its_period(int versions)
    {
        var change = (await _node.Merge("/v1/nights?guest=ann", """{"paid":true}""")).Is(200);
        (await _node.Send("DELETE", Night)).Is(204);
        await HoldUntilExpired(versions);

        Assert.Equal("0", (await _node.Undo("nights", change)).Is(200).Field("restored"));
        Assert.Equal("1", (await _node.Send("POST", $"/v1/nights/_restore?.at={change["Replica-At"]}")).Is(200).Field("restored"));
    }

    [Fact]
    public async Task Erasing_the_history_of_a_hold_also_erases_the_deleted_document_for_good()
    {
        (await _node.Send("DELETE", Night)).Is(204);
        (await _node.Put($"{Night}?expires=1h", "{}")).Is(201);
        (await _node.Put($"{Night}?expires=1h", "{}")).Is(200);

        (await _node.Send("DELETE", $"{Night}/_versions")).Is(204);
        await _cluster.AdvanceClocks(TimeSpan.FromHours(2));

        Assert.Equal("", await Versions());
        await Eventually.Holds(() => CountFormerVersions() == 0);
    }

    /// <summary>Returns a position at which the hold existed.</summary>
    private async Task<string> HoldUntilExpired(int versions)
    {
        for (var i = 0; i < versions; i++)
        {
            (await _node.Put($"{Night}?expires=1h", $$"""{"hold":{{i}}}""")).Is(i == 0 ? 201 : 200);
        }

        var position = (await _node.Put("/v1/others/x", "{}"))["Replica-Position"]!;
        await _cluster.AdvanceClocks(TimeSpan.FromHours(2));
        return position;
    }

    private async Task<string> Versions() => (await _node.Get($"{Night}/_versions")).JoinItemField("document");

    private long CountFormerVersions()
    {
        using var connection = SqliteConnections.OpenReader(_node.Data.Database);
        return connection.QuerySingle<long>("SELECT count(*) FROM versions WHERE collection = 'nights'");
    }
}
