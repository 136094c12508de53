using RestReplicas.Client;
using RestReplicas.Clients.Tests.DotNet.Queries;

namespace RestReplicas.Clients.Tests.DotNet.Reading;

/// <summary>Collections that are opened with a derived type.</summary>
[Collection(OutsideClients.Name)]
public sealed class DerivedTypeTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    private const string TypedSquare = """{"$type":"square","side":4}""";
    private const string UntypedSquare = """{"side":4}""";

    private ReplicaCollection<Circle> Circles => Store.Collection<Circle>(Name);

    private ReplicaCollection<Square> Squares => Store.Collection<Square>(Name);

    [Fact]
    public async Task Each_write_stores_the_discriminator_first()
    {
        await Squares.PutAsync("0", new(4), cancellationToken: Cancelled);
        await Store.CreateBatch().Add(Squares, "1", new(4)).ExecuteAsync(cancellationToken: Cancelled);
        await Squares.ModifyAsync("2", u => u.Increment(s => s.Side, 4), upsert: true, cancellationToken: Cancelled);
        await Squares.PutIndexAsync("side", s => s.Side, unique: true, where: s => s.Side > 4, cancellationToken: Cancelled);
        await Squares.Where(s => s.Side == 5).ModifyFirstAsync(_ => { }, upsert: true, cancellationToken: Cancelled);

        Assert.Equal([TypedSquare, TypedSquare, TypedSquare, """{"$type":"square","side":5}"""], (await Stored()).Order());
        Assert.Equal(0, await Delete(Circles.Where(c => c.Radius < 1)));
        Assert.Equal(new Square(4), (await Store.Collection<Shape>(Name).GetAsync("0", default, Cancelled))!.Value);
    }

    [Fact]
    public async Task A_document_of_another_type_is_neither_read_nor_updated_by_its_id()
    {
        await Put("0", TypedSquare);

        var error = await Assert.ThrowsAsync<UnreadableDocumentException>(() => Circles.GetAsync("0", default, Cancelled));
        var update = Circles.ModifyAsync("0", u => u.Set(c => c.Radius, 1), cancellationToken: Cancelled);

        Assert.Contains("so it is no Circle", error.Message, StringComparison.Ordinal);
        Assert.Equal("precondition-failed", await ProblemOf(update));
        Assert.Equal([TypedSquare], await Stored());
    }

    [Fact]
    public async Task A_document_without_a_discriminator_is_readable_and_stops_each_bulk_change_until_it_gets_its_own()
    {
        await Put("0", UntypedSquare);
        await Put("1", """{"$type":"circle","radius":0.5}""");
        var small = Circles.Where(c => c.Radius < 1);
        Func<Task>[] changes =
        [
            () => Delete(small),
            () => small.DeleteAsync(all: true, null, Cancelled),
            () => small.ModifyAsync(u => u.Set(c => c.Radius, 1), cancellationToken: Cancelled),
            () => small.ModifyFirstAsync(u => u.Set(c => c.Radius, 1), cancellationToken: Cancelled),
            () => small.PatchAsync(patch => patch.Set(c => c.Radius, 1), cancellationToken: Cancelled),
        ];

        Assert.Equal(new Square(4), (await Squares.GetAsync("0", default, Cancelled))!.Value);
        await Assert.AllAsync(changes, async change =>
            Assert.Matches("'0'.*PutAsync", (await Assert.ThrowsAsync<NotSupportedException>(change)).Message));

        await Squares.PutAsync("0", new(4), cancellationToken: Cancelled);
        Assert.Equal(1, await Delete(small));
        Assert.Equal([TypedSquare], await Stored());
    }

    [Theory]
    [InlineData(UntypedSquare, """{"radius":0,"side":4}""")]
    [InlineData("{}", """{"radius":0}""")]
    public async Task An_update_gives_no_discriminator_because_the_type_may_be_the_wrong_one(string json, string expected)
    {
        await Put("0", json);

        await Circles.UpdateAsync("0", same => same, Cancelled);

        Assert.Equal([expected], await Stored());
    }

    [Fact]
    public async Task A_value_of_another_derived_type_gets_no_unknown_field_of_the_earlier_one()
    {
        var frames = await Given<Frame>("""{"shape":{"$type":"circle","radius":1,"arc":90}}""");

        await frames.UpdateAsync("0", _ => new(new Square(4)), Cancelled);

        Assert.Equal([$$"""{"shape":{{TypedSquare}}}"""], await Stored());
    }

    [Fact]
    public async Task An_undo_takes_no_document_without_a_discriminator_for_its_type()
    {
        await Put("0", UntypedSquare);
        await Put("1", TypedSquare);
        var deletion = await Raw.Where($"side=4").DeleteUndoablyAsync(cancellationToken: Cancelled);

        await Assert.ThrowsAsync<NotSupportedException>(() => Circles.UndoAsync(deletion.Request!, cancellationToken: Cancelled));

        Assert.Empty(await Stored());
        Assert.Equal(1, (await Squares.UndoAsync(deletion.Request!, $".id=1", cancellationToken: Cancelled)).Restored);
    }

    [JsonDerivedType(typeof(Circle), "circle")]
    [JsonDerivedType(typeof(Square), "square")]
    private abstract record Shape;

    private sealed record Frame(Shape Shape);

    private sealed record Circle(double Radius) : Shape;

    private sealed record Square(double Side) : Shape;
}
