using RestReplicas.Model.Lists;
using RestReplicas.Model.Values;
using RestReplicas.Storage.Queries;
using RestReplicas.Tests.ReferenceModel.Generated;
using RestReplicas.Tests.ReferenceModel.Naive;
using RestReplicas.Tests.Storage;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.ReferenceModel;

/// <summary>Every kind of write meets an index that is being filled: here the store fills in one document after each write.</summary>
[Tier(Tier.Full)]
public sealed class FillingTests
{
    private const int Documents = 30;

    [Fact]
    public async Task An_index_built_during_concurrent_writes_has_exactly_one_entry_per_document()
    {
        for (var seed = 1; seed <= 12; seed++)
        {
            var random = new Random(seed);
            using var world = new StoreWorld(time: new AutoAdvancingClock());
            await world.RunAll([.. Enumerable.Range(0, Documents).Where(i => i % 3 != 1).Select(i => Put(Id(i), Body(random)))]);

            await world.RunAll([new(null, [new Change.PutIndex("things", "by-n", "n")]), .. Enumerable.Range(0, 2 * Documents).Select(i => Draw(random, i))]);
            await Eventually.Holds(() => world.Reader.Indexes("things").Indexes.All(i => i.Progress is null));

            long[] counts = [.. world.Query("SELECT count(*) FROM documents UNION ALL SELECT count(*) FROM index_entries UNION ALL SELECT count(*) FROM index_entries e JOIN documents d ON d.number = e.document AND d.id = e.id")];
            Assert.True(counts.Distinct().Count() == 1, $"seed {seed}: {counts[0]} documents, {counts[1]} entries, {counts[2]} of them right");
            var sorted = new DocumentQuery("things", [], new([new(FieldPath.Parse("n", out _)!, Descending: false)]), null) { Limits = new(100, 1000, long.MaxValue) };
            var page = Assert.IsType<QueryResult.Page>(world.Reader.List(sorted, TestContext.Current.CancellationToken).Result);
            var stored = world.List("things", null, 100).Items.Select(item => new SampleDocument(item.Id, JsonElement.Parse(item.Body)));
            var expected = NaiveOrder.Sort(stored, "n");
            Assert.Equal(("by-n", string.Join(' ', expected.Select(d => d.Id))), (page.Cost.Index, string.Join(' ', page.Items.Select(d => d.Id))));
        }
    }

    /// <summary>Of one document or several, some refused, some repeated.</summary>
    private static Command Draw(Random random, int number)
    {
        var changes = Enumerable.Range(0, random.Next(1, 4)).Select(_ => Id(random.Next(Documents))).Distinct().Select(id => Draw(random, id)).ToList();
        return new(random.Next(4) == 0 ? Key($"k{number / 5}") : null, changes);
    }

    private static Change Draw(Random random, string id)
    {
        Condition? condition = random.Next(6) switch { 0 => new Condition.Present(), 1 => new Condition.Absent(), _ => null };
        return random.Next(6) switch
        {
            0 => new Change.Delete("things", id, null),
            1 => new Change.Delete("things", id, new Condition.Present()),
            2 => new Change.Check("things", id, condition ?? new Condition.Present()),
            _ => new Change.Put("things", id, condition, Encoding.UTF8.GetBytes(Body(random))),
        };
    }

    private static string Id(int number) => $"d{number:D2}";

    private static string Body(Random random) => random.Next(6) == 0 ? "{}" : $$"""{"n":{{random.Next(5)}}}""";
}
