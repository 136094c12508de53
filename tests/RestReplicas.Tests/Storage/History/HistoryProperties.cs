using Dapper;
using RestReplicas.Model.Aggregations;
using RestReplicas.Model.Filters;
using RestReplicas.Model.History;
using RestReplicas.Model.Lists;
using RestReplicas.Model.Values;
using RestReplicas.Storage.History;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.State;
using RestReplicas.Tests.ReferenceModel.Generated;
using RestReplicas.Tests.ReferenceModel.Naive;

namespace RestReplicas.Tests.Storage.History;

/// <summary>
/// At each moment, a plain model remembers all documents. Whatever came since, lists of that moment have exactly these, or the node says from which
/// moment on it knows.
/// </summary>
[Tier(Tier.Full)]
public sealed class HistoryProperties
{
    /// <summary>Times whose chronological order differs from their order as strings.</summary>
    private static readonly string[] Times = ["2026-12-22T00:00:00.5Z", "2026-12-22T00:00:00Z", "2026-12-21T23:30:00-05:00", "2026-12-22T02:00:00+05:45", "2026-12-22"];

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 0)]
    [InlineData(3, 0)]
    [InlineData(4, 5_000)]
    [InlineData(5, 20_000)]
    [InlineData(6, 0, ClusterLevel.AllVersions)]
    [InlineData(7, 20_000, ClusterLevel.AllVersions)]
    public async Task Lists_at_every_point_in_time_match_a_model_after_random_writes(int seed, long bytes, int level = ClusterLevel.History)
    {
        var options = new StorageOptions { History = new() { Bytes = bytes, Keep = TimeSpan.FromSeconds(bytes == 0 ? 100_000 : 300) } };
        var (random, worlds) = (new Random(seed), new List<StoreWorld> { await StoreWorld.AtLevel(level, options) });
        try
        {
            var model = new Model(hasEveryState: level >= ClusterLevel.AllVersions);
            worlds[0].Store.Repairs.DropHistory("", through: 0); // as in a restored backup, all collections have a beginning beside their own
            for (var step = 0; step < 250; step++)
            {
                var world = worlds[^1];
                model.Time += random.Next(8) switch { 0 => 0, 1 => 12_000, _ => random.Next(3_000) };
                var command = Draw(random, world, model);
                model.Begin(command.Changes);
                await world.Run(command, model.Time);
                model.Apply(command.Changes);
                if (random.Next(40) == 0)
                {
                    world.Reopen();
                }
                else if (random.Next(60) == 0)
                {
                    worlds.Add(new(options));
                    worlds[^1].Install(await world.SendSnapshot(worlds[^1]), new(new(1), null));
                }

                if (step % 25 == 24)
                {
                    Check(random, worlds[^1], model, isWhole: bytes == 0);
                }
            }

            Assert.Empty(worlds.SelectMany(world => world.Damage));
            worlds[^1].Storage.Dispose();
            using var connection = SqliteConnections.OpenWriter(worlds[^1].Data.Database, create: false);
            Assert.Equal(connection.QuerySingle<long>("SELECT total(length(body) + 100) FROM versions"), new StateMachine(connection).History.Bytes);
        }
        finally
        {
            worlds.ForEach(world => world.Dispose());
        }
    }

    /// <summary>Versions are linked in steps of 1, 16 and 256.</summary>
    [Theory]
    [InlineData(ClusterLevel.History)]
    [InlineData(ClusterLevel.Newest)]
    public async Task All_300_versions_of_a_document_can_be_read_and_listed_and_then_erased(int level)
    {
        using var world = await StoreWorld.AtLevel(level);
        var indexes = Enumerable.Range(2, 300).ToList();
        await world.Save([.. indexes.Select(i => StoreWorld.CommandEntry(1, i, StoreWorld.Put("a", $"{i}"), i * 10_000L))]);
        await world.ApplyThrough(indexes[^1]);
        Assert.All(indexes[1..], i => Assert.Equal($"{i - 1}", Encoding.UTF8.GetString(world.Reader.Get("things", "a", PointInTime.Parse($"1.{i}")!, Cancelled).Document!.Body)));
        var versions = new DocumentQuery("things", [], new([new(FieldPath.Version, Descending: true)]), null) { VersionsOf = "a", Limits = new(1000, 1000, 1 << 30) };
        Assert.Equal(indexes.AsEnumerable().Reverse(), Assert.IsType<QueryResult.Page>(world.Reader.List(versions, Cancelled).Result).Items.Select(item => (int)item.Version.Index));

        world.Reopen();
        await world.Run(new(null, [new Change.Forget("things", "a")]), indexes[^1] * 10_000L);
        await Eventually.Holds(() => world.Query("SELECT count(*) FROM versions") is [0]);
    }

    [Theory]
    [InlineData(ClusterLevel.History)]
    [InlineData(ClusterLevel.Newest)]
    public async Task History_is_dropped_before_the_disk_runs_low_on_space(int level)
    {
        using var world = await StoreWorld.AtLevel(level, new() { MaxDatabaseBytes = 32 << 20, Reserve = 8 << 20 });
        var text = new string('x', 100_000);
        for (var i = 2; i < 400; i++)
        {
            await world.Run(StoreWorld.Put($"d{i % 10}", $$"""{"n":{{i}},"s":"{{text}}"}"""), i * 10_000L);
            if (i % 20 == 0)
            {
                await world.Trim(i);
            }
        }

        Assert.DoesNotContain(true, world.LowSpaceReports);
        var gone = Assert.Throws<HistoryGoneException>(() => world.Reader.Get("things", "d1", PointInTime.Parse("1.5")!, TestContext.Current.CancellationToken));
        Assert.True(gone.First is null || world.Reader.Get("things", "d1", PointInTime.Parse($"{gone.First.Before}")!, TestContext.Current.CancellationToken).Document is not null);
    }

    [Theory]
    [InlineData(ClusterLevel.History)]
    [InlineData(ClusterLevel.Newest)]
    public async Task Log_trimming_on_a_nearly_full_disk_also_deletes_the_old_versions_of_discarded_history(int level)
    {
        using var world = await StoreWorld.AtLevel(level);
        for (var i = 1; i <= 5; i++)
        {
            await world.Run(StoreWorld.Put("a", $"{i}"), i * 10_000L);
        }

        world.Storage.Dispose();
        using var connection = SqliteConnections.OpenWriter(world.Data.Database, create: false);
        var history = new StateMachine(connection).History;
        history.Drop("things", through: 6); // as each write does while the disk is short
        history.IsShort = true;
        while (history.IsDue)
        {
            history.Trim(now: 0, others: 0);
        }

        Assert.Equal((0, 0), (history.Bytes, connection.QuerySingle<long>("SELECT count(*) FROM versions")));
    }

    [Theory]
    [InlineData(ClusterLevel.History)]
    [InlineData(ClusterLevel.Newest)]
    public async Task A_damaged_old_version_discards_the_history_up_to_that_version_and_leaves_current_documents_intact(int level)
    {
        using var world = await StoreWorld.AtLevel(level);
        await world.Run(StoreWorld.Put("a", "1"), 10_000);
        await world.Run(StoreWorld.Put("a", "2"), 20_000);
        await world.Run(StoreWorld.Put("a", "3"), 30_000);
        await world.Run(StoreWorld.Put("a", "4"), 40_000);
        world.Tamper("UPDATE versions SET updated_at = 7 WHERE idx = 3");
        var moment = PointInTime.Parse("1.4")!;
        Assert.Throws<HistoryGoneException>(() => world.Reader.Get("things", "a", moment, TestContext.Current.CancellationToken));
        await Eventually.Holds(() => world.Query("SELECT first FROM histories").Single() == 5);
        var gone = Assert.Throws<HistoryGoneException>(() => world.Reader.Get("things", "a", moment, TestContext.Current.CancellationToken));
        Assert.Equal("3", Encoding.UTF8.GetString(world.Reader.Get("things", "a", PointInTime.Parse($"{gone.First!.Before}")!, TestContext.Current.CancellationToken).Document!.Body));
        Assert.Equal(("4", 0), (world.Body("a"), world.Damage.Count));
    }

    /// <summary>What is written and replaced between two moments is not kept: a counter leaves one version in ten seconds, a queue none.</summary>
    [Fact]
    public async Task The_history_omits_a_version_that_was_overwritten_before_the_next_restore_point()
    {
        using var world = await StoreWorld.AtLevel(ClusterLevel.History);
        for (var i = 0; i < 300; i++)
        {
            await world.RunAll([StoreWorld.Put("counter", $"{i}"), StoreWorld.Put($"job{i % 7}"), StoreWorld.Delete($"job{i % 7}")]);
        }

        Assert.Equal([0], world.Query("SELECT count(*) FROM versions"));
        await world.Run(StoreWorld.Put("counter", "x"), 10_000);
        await world.Run(StoreWorld.Put("counter", "y"), 10_001);
        Assert.Equal([1], world.Query("SELECT count(*) FROM versions"));
    }

    private static Command Draw(Random random, StoreWorld world, Model model)
    {
        var (collection, number) = (random.Next(4) == 0 ? "others" : "things", random.Next(100));
        if (number < 4)
        {
            return new(null, [new Change.DeleteAll(collection, KeepsIndexes: true)]);
        }

        if (number < 20 && world.Reader.ReadDue(model.Time, null, random.Next(1, 9)) is { Due: { Count: > 0 } due })
        {
            return new(null, due);
        }

        var ids = Enumerable.Range(0, 12).OrderBy(_ => random.Next()).Take(random.Next(5) == 0 ? random.Next(2, 6) : 1);
        return number < 23 ? new(null, [new Change.Forget(collection, $"d{ids.First()}")]) : new(null, [.. ids.Select(Change)]);

        Change Change(int id) => random.Next(4) == 0 && model.Now.ContainsKey((collection, $"d{id}"))
            ? new Change.Delete(collection, $"d{id}", null)
            : new Change.Put(
                collection, $"d{id}", null, Encoding.UTF8.GetBytes($$"""{"n":{{random.Next(10)}},"t":"{{Times[random.Next(Times.Length)]}}","s":"{{new string('x', random.Next(200))}}"}"""));
    }

    private static void Check(Random random, StoreWorld world, Model model, bool isWhole)
    {
        foreach (var (index, (time, state)) in model.Moments.Where(_ => random.Next(model.Moments.Count) < 80))
        {
            foreach (var collection in (string[])["things", "others"])
            {
                var isLast = model.Time > time && !model.Moments.Any(other => other.Key > index && other.Value.Time == time);
                var at = isLast && random.Next(2) == 0 ? PointInTime.Parse($"{DateTimeOffset.FromUnixTimeMilliseconds(time + 1):O}") : PointInTime.Parse($"1.{index}");
                var (least, sort) = (random.Next(10), random.Next(4) switch { 0 => "", 1 => "-.id", 2 => "-n", _ => "t" });
                var expected = state.Where(d => d.Key.Collection == collection).Select(d => (d.Key.Id, d.Value.Body)).ToList();
                try
                {
                    var atLeast = new UrlCondition("n", "gte", $"{least}");
                    Assert.Equal(
                        expected
                            .Where(d => atLeast.Holds(SampleDocument.Parse(d.Id, d.Body)))
                            .OrderBy(d => SampleDocument.Parse(d.Id, d.Body), NaiveOrder.Of(sort, ClusterLevel.Instants)),
                        Walk(world, collection, at!, least, sort, random.Next(1, 5)));
                }
                catch (HistoryGapException refusal) when (at!.Position is null && !model.HasEveryState)
                {
                    Assert.Equal(index, refusal.Gap.Previous.Before.Index);
                }
                catch (HistoryGoneException gone) when (!isWhole)
                {
                    Assert.True(!(gone.First?.Before.Index <= index), $"the moment {index} is known, as {gone.First} is");
                }
            }
        }

        var latest = PointInTime.Parse($"1.{model.Moments.Keys.Max()}")!;
        var known = world.Reader.Collections(latest, new(1, 1000, 1 << 30), Cancelled).Result.Counts;
        var trimmed = known.Where(c => !isWhole && c.Count is null).Select(c => c.Collection).ToHashSet(); // where the history begins later
        Assert.Equal(
            model.Moments[model.Moments.Keys.Max()].State.Where(d => !trimmed.Contains(d.Key.Collection)).CountBy(d => d.Key.Collection)
                .Select(c => (c.Key, (long?)c.Value)).Order(),
            known.Where(c => !trimmed.Contains(c.Collection)));
    }

    private static List<(string Id, string Body)> Walk(StoreWorld world, string collection, PointInTime at, int least, string sort, int limit)
    {
        var (found, after) = (new List<(string, string)>(), default(QueryPosition));
        var order = new QueryOrder([.. sort.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(path => new SortPath(FieldPath.Parse(path.TrimStart('-'), out _)!, path.StartsWith('-')))]);
        do
        {
            var query = new DocumentQuery(collection, [UrlFilter.Parse("n[gte]", $"{least}", FilterRules.OfQuery, out _)!], order, after) { At = at, IsCounted = true, Limits = new(limit, 1000, 1 << 30) };
            var page = Assert.IsType<QueryResult.Page>(world.Reader.List(query, TestContext.Current.CancellationToken).Result);
            found.AddRange(page.Items.Select(item => (item.Id, Encoding.UTF8.GetString(item.Body))));
            after = page.Next;
            Assert.True(after is not null || page.Count!.Documents == found.Count);
        }
        while (after is not null);

        var sum = 0L;
        do
        {
            var query = new DocumentQuery(collection, [UrlFilter.Parse("n[gte]", $"{least}", FilterRules.OfQuery, out _)!], new([]), after) { At = at, Limits = new(1, limit, 1 << 30) };
            var page = world.Reader.Aggregate(query, () => new Aggregation([], [FieldPath.Of("n")]), TestContext.Current.CancellationToken)
                .Result;
            (sum, after) = (sum + page.Aggregation.Groups.Sum(group => long.Parse(group.Numbers[0].Sum, CultureInfo.InvariantCulture)), page.Next);
        }
        while (after is not null);

        Assert.Equal(found.Sum(document => JsonElement.Parse(document.Item2).GetProperty("n").GetInt64()), sum);
        return found;
    }

    /// <summary>All documents, and those that there were at each moment.</summary>
    private sealed class Model(bool hasEveryState)
    {
        public SortedDictionary<long, (long Time, Dictionary<(string Collection, string Id), Document> State)> Moments { get; } = [];

        public Dictionary<(string Collection, string Id), Document> Now { get; private set; } = [];

        public long Time { get; set; } = 10_000;

        public bool HasEveryState => hasEveryState;

        private long _index = 1;
        private long _before = 1;

        /// <summary>Every ten seconds, and before a change of much if the last moment is a second old.</summary>
        public void Begin(IReadOnlyList<Change> changes)
        {
            _index++;
            var isMuch = changes[0] is Change.DeleteAll || (changes.Count > 1 && changes[0] is not Change.RemoveHidden);
            var isFirst = Moments.Count == 0;
            if (hasEveryState || isFirst || Time / 10_000 > _before / 10_000 || (isMuch && Time - Moments.Values.Last().Time >= 1_000))
            {
                Moments.Add(_index, (_before, new(Now)));
            }

            _before = Time;
        }

        public void Apply(IReadOnlyList<Change> changes)
        {
            foreach (var change in changes)
            {
                var name = (change.Collection, change.Id);
                switch (change)
                {
                    case Change.Put put:
                        Now[name] = new(_index, Encoding.UTF8.GetString(put.Body.Span));
                        break;
                    case Change.Delete:
                        Now.Remove(name);
                        break;
                    case Change.DeleteAll:
                        Now = Now.Where(document => document.Key.Collection != change.Collection).ToDictionary();
                        break;
                    case Change.Forget:
                        foreach (var (_, state) in Moments.Values.Where(moment => moment.State.GetValueOrDefault(name) != Now.GetValueOrDefault(name)))
                        {
                            state.Remove(name);
                        }

                        break;
                }
            }
        }
    }

    private sealed record Document(long Version, string Body);
}
