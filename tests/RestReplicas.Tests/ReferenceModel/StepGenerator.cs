namespace RestReplicas.Tests.ReferenceModel;

/// <summary>Histories that are drawn: the same ones for the same seed.</summary>
internal static class StepGenerator
{
    private const int Values = SmallDocument.Variants;

    /// <summary>None of them holds for a missing field, so no change needs <c>all</c>.</summary>
    private static readonly string[] JsonSelections =
    [
        """where={"$or":[{"n":1},{"g":1}]}""", """where={"l.p":{"$in":[2,3,4,5]}}""", """where={"k":{"$gt":2,"$lt":4}}&n[gt]=1""",
        """where={"l":{"$elemMatch":{"p":{"$gte":4},"q":1}}}""",
    ];

    private static readonly string[] Filters =
    [
        "", "n=1", "n[gt]=1", "n[in]=1,10", "g[exists]=true", "g[ne]=0", "n[lte]=2&g=1", "g=1", "m[exists]=true",
        "w[lte]=2026-12-22T00:00:00Z", "w[gte]=2026-12-22", "s[like]=mul", World.Invalid,
        .. JsonSelections, """where={"g":null}""", """where={"l.p":{"$ne":2},"s":{"$regex":"^m","$options":"i"}}""",
        """where={"$or":[{"w":null},{"w":{"$gt":"2026-12-22T00:00:00Z"}}]}""",
    ];

    private static readonly string[] BulkFilters = ["n=1", "n[gt]=1", "n[lte]=2&g=1", "g[exists]=true", World.Invalid, .. JsonSelections];

    private static readonly string[] Sorts = ["", "", "n", "-n", "g", "g,-n", "w", "-w"];
    private static readonly string[] Fields = ["", "n", "g,t"];
    private static readonly Kind[] Plain = [Kind.Put, Kind.Post, Kind.Delete];
    private static readonly Kind[] Again = [Kind.Put, Kind.Merge, Kind.Operations];

    /// <summary>The last one is for many documents.</summary>
    private static readonly string[] Collections = ["a", "b", "many"];

    /// <summary>Before and after those of many clients, in the order of ids.</summary>
    private static readonly string[] Ids = ["d0", "d1", "d2", "z"];

    /// <summary>Those that single requests are about.</summary>
    public static readonly DocumentAt[] Documents = [.. Collections.SelectMany(collection => Ids.Select(id => new DocumentAt(collection, id)))];

    private static BurstStep LargeBurst => new("many", 300, 300);

    /// <summary>
    /// Drawn steps seldom lead here: a reader of a quiet collection comes back after more writes than one read of the feed takes, and a change of
    /// several steps is repeated.
    /// </summary>
    private static Step[] Opening =>
        [.. Quiet, new BurstStep("many", 1100, 300), .. Quiet,
            new BulkChangeStep("many", "n[gt]=1", Kind.Merge, Value: 0, Limit: 0, HasKey: true), new RepeatBulkRequestStep(0)];

    /// <summary>
    /// Drawn steps seldom lead here either: a batch, a patch by filter and an undo meet values of <c>n</c> that are held, and the undo
    /// brings back documents that do not fit a newer schema.
    /// </summary>
    private static Step[] Conflicts =>
    [
        new UniqueStep("b", Rule: 1, IsBesideWrites: false),
        Batch("b", ("d0", 1), ("d1", 2), ("d2", 3)),
        Batch("b", ("d0", 7), ("z", 5)),
        new BulkChangeStep("b", "g[exists]=true", Kind.Merge, Value: 4, Limit: 0, HasKey: true),
        new EmptyStep("b", NamesIndexes: false, HasKey: false),
        Batch("b", ("z", 2)),
        new SchemaStep("b", Schema: 1, IsBesideWrites: false),
        new HistoryStep(Back: 0, new AggregationStep("b", World.Invalid, "g"), Sort: "", Restores: true),
        Batch("b", ("z", 1), ("d1", 3)),
        new DropStep(0, IsBesideWrites: true),
        new DropStep(0, IsBesideWrites: true),
    ];

    /// <summary>Each unique index on elements or with a filter meets writes, a change by a JSON filter, and its undo.</summary>
    private static IEnumerable<Step> ArrayAndFilterConflicts(Random random) =>
        UniqueConstraint.All.Index().Where(rule => rule.Item.HasElementPathsOrFilter).SelectMany(rule => (Step[])
        [
            new EmptyStep("b", NamesIndexes: false, HasKey: false),
            new UniqueStep("b", rule.Index, IsBesideWrites: true),
            .. UndoAfterWrites(random, "b"),
            new BulkChangeStep("b", JsonSelections[0], Kind.Merge, Value: 1, Limit: 0, HasKey: true),
            new HistoryStep(Back: 0, new AggregationStep("b", JsonSelections[1], "l[].p"), Sort: "", Restores: true),
            new DropStep(0, IsBesideWrites: false),
        ]);

    /// <summary>Batches exchange the values of a unique index among many documents, and are undone.</summary>
    private static Step[] Exchanges(Random random) =>
    [
        new EmptyStep("many", NamesIndexes: true, HasKey: false),
        new UniqueStep("many", UniqueConstraint.OfMany, IsBesideWrites: false),
        LargeBurst,
        .. UndoneExchange(random, count: 2),
        .. UndoneExchange(random, count: 250),
        new DropStep(0, IsBesideWrites: false),
    ];

    private static Step[] UndoneExchange(Random random) => UndoneExchange(random, One(random, [2, 3, 12, 250]));

    /// <summary>Each document takes the <c>u</c> of the next. The last one takes that of the first, or a free one.</summary>
    private static Step[] UndoneExchange(Random random, int count)
    {
        var numbers = Enumerable.Range(0, LargeBurst.Ids).OrderBy(_ => random.Next()).Take(count).ToList();
        var last = random.Next(2) == 0 ? numbers[0] : LargeBurst.Ids;
        var puts = numbers.Zip([.. numbers.Skip(1), last], (number, next) => ($"m{number:D3}", (Values * (next + 1)) + 1));
        return [Batch("many", [.. puts]), Undo("many")];
    }

    /// <summary>The ids of deleted documents are used for documents that expire. Then the deletion is read and undone.</summary>
    private static Step[] ReusedIds(Random random)
    {
        var holds = Enumerable.Range(0, 5).Select(_ => Put(new("a", One(random, Ids)), random.Next(Values), ExpiryChoice.FiveHours));
        var deletion = One<Step>(
            random,
            [
                new BulkChangeStep("a", "n[exists]=true", Patch: null, Value: 0, Limit: 0, HasKey: false),
                new EmptyStep("a", NamesIndexes: true, HasKey: false),
            ]);
        var laterWrite = Put(new("a", One(random, Ids)), random.Next(Values), Any<ExpiryChoice>(random));
        return [Batch("a", [.. Ids.Select((id, i) => (id, i + 1))]), deletion, .. holds, new TimeStep(7), laterWrite, Undo("a")];
    }

    private static Step[] Quiet => [new BurstStep("a", 1, 1), new FollowStep(0, 5, "a", WithDocuments: false, 1000, Streams: false)];

    public static List<Step> Draw(int seed, int steps)
    {
        var random = new Random(seed);
        var drawn = Enumerable.Range(0, steps).SelectMany(_ => WithWhatFollows(random, Draw(random)));
        var ofUpdates = new Random(seed + 1_000_000);
        return
        [
            .. Opening, .. Conflicts, .. ArrayAndFilterConflicts(random), .. ReusedIds(random), .. Exchanges(random), .. Upserts(ofUpdates),
            .. drawn.SelectMany(step => ofUpdates.Next(8) == 0 ? [step, DrawUpdate(ofUpdates)] : (Step[])[step]),
        ];
    }

    /// <summary>Upserts by a unique value meet holders that have expired, were emptied, and are brought back by an undo.</summary>
    private static IEnumerable<Step> Upserts(Random random)
    {
        var empty = new EmptyStep("a", NamesIndexes: true, HasKey: false);
        Step[] between = [new UniqueStep("a", UniqueConstraint.OfMany, IsBesideWrites: false), new TimeStep(7), empty, Undo("a")];
        return between.SelectMany(step => Enumerable.Range(0, 8).Select(_ => DrawUpdate(random) with { Collection = "a" }).Prepend(step))
            .Prepend(empty);
    }

    private static UpdateStep DrawUpdate(Random random)
    {
        var collection = One(random, Collections);
        var value = random.Next(Values);
        var hasKey = random.Next(2) == 0;
        var expires = random.Next(4) == 0;
        var isBatch = random.Next(3) == 0;
        var wheres = Filters.Where(JsonQuery.IsIn).Select(filter => filter.Split('&')[0][JsonQuery.Where.Length..]).ToList();
        return random.Next(4) switch
        {
            0 => new FirstMatchStep(collection, One(random, wheres), One(random, Sorts), value, hasKey, expires),
            1 => new UpsertStep(collection, One(random, Ids), One<int?>(random, [null, 1]), isBatch, value, hasKey, expires),
            _ => new UpsertStep(collection, Id: null, random.Next(1, 4), isBatch, value, hasKey, expires),
        };
    }

    /// <summary>Steps that are drawn one by one seldom meet what another has left: work for the background, the same document, an index.</summary>
    private static Step[] WithWhatFollows(Random random, Step step) => (step, random.Next(3)) switch
    {
        (EmptyStep { Collection: "many" } empty, 0) => [LargeBurst, empty, new RestartStep(Gently: false), LargeBurst],
        (EmptyStep { Collection: "many" } empty, _) => [LargeBurst, empty, LargeBurst, empty with { HasKey = false }, LargeBurst],
        (MoveStep { Collection: "many" } move, _) => [LargeBurst, move, new EmptyStep("many", NamesIndexes: true, HasKey: false), move],
        (WriteStep { IsBatch: false, Parts: [var first] } write, 0) =>
            [write, After(random, write, first.At, KeyUse.Fresh), After(random, write, first.At, KeyUse.None), After(random, write, first.At, KeyUse.Repeated)],
        (PageStep page, 0) when page.Sort.TrimStart('-') is [var member, ..] =>
            [new IndexStep(page.Collection, $"{member}", IsThere: true), page with { Filter = One(random, [.. Filters.Where(filter => filter.StartsWith(member))]) }],
        (UniqueStep { Collection: "many", Rule: UniqueConstraint.OfMany } unique, 0) =>
            [LargeBurst, unique, .. UndoAfterWrites(random, "many")],
        (UniqueStep { Collection: "many", Rule: UniqueConstraint.OfMany } unique, 1) => [LargeBurst, unique, .. UndoneExchange(random)],
        (UniqueStep unique, > 0) =>
            [new EmptyStep(unique.Collection, NamesIndexes: true, HasKey: false), unique, .. UndoAfterWrites(random, unique.Collection)],
        (SchemaStep schema, 0) => [schema, .. UndoAfterWrites(random, schema.Collection)],
        (TimeStep time, 0) => [time, new EmptyStep(One(random, Collections), NamesIndexes: true, HasKey: false)],
        (TimeStep, 1) => [step, .. ReusedIds(random)],
        _ => [step],
    };

    /// <summary>Documents are changed or deleted by mistake, others may take their values, and then the mistake is undone.</summary>
    private static Step[] UndoAfterWrites(Random random, string collection)
    {
        var patch = new BulkChangeStep(collection, "g[exists]=true", One(random, Again[1..]), random.Next(Values), Limit: 0, HasKey: true);
        var mistake = One<Step>(random, [patch, patch with { Patch = null }, new EmptyStep(collection, NamesIndexes: true, HasKey: false)]);
        return [.. Puts(4), patch with { Value = random.Next(Values) }, mistake, .. Puts(2), Undo(collection)];

        IEnumerable<Step> Puts(int count) => Enumerable.Range(0, count).Select(_ =>
            Put(new(collection, One(random, Ids)), random.Next(4 * Values), Any<ExpiryChoice>(random)) with
            {
                Acks = Any<Acknowledged>(random),
            });
    }

    /// <summary>Undoes the latest change of many documents.</summary>
    private static HistoryStep Undo(string collection) => new(Back: 0, new AggregationStep(collection, "", "g"), Sort: "", Restores: true);

    private static WriteStep Put(DocumentAt at, int value, ExpiryChoice expiry) => new(
        [new Part(Kind.Put, at, Guard.None, value, expiry)],
        IsBatch: false,
        KeyUse.None,
        Back: 0,
        Acknowledged.Unstated,
        BodyCompression.None,
        PreferReturn.Unstated,
        InSession: true);

    private static WriteStep Batch(string collection, params (string Id, int Value)[] puts)
    {
        var parts = Array.ConvertAll(puts, put => new Part(Kind.Put, new(collection, put.Id), Guard.None, put.Value));
        return new(
            parts,
            IsBatch: true,
            KeyUse.Fresh,
            Back: 0,
            Acknowledged.Unstated,
            BodyCompression.None,
            PreferReturn.Unstated,
            InSession: true);
    }

    /// <summary>Another write to a document. If it repeats a key, it repeats the last one.</summary>
    private static WriteStep After(Random random, WriteStep write, DocumentAt at, KeyUse key) =>
        write with { Parts = [new(One(random, Again), at, Guard.None, random.Next(Values), Any<ExpiryChoice>(random))], Key = key, Back = 0, Acks = Acknowledged.Unstated };

    private static Step Draw(Random random) => random.Next(200) switch
    {
        < 10 => new MalformedRequestStep(random.Next()),
        < 14 => DrawSum(random),
        < 16 => new DeleteVersionsStep(DrawAt(random)),
        < 24 => DrawPast(random),
        < 34 => DrawRule(random),
        < 88 => DrawWrite(random),
        < 89 => new MoveStep(One(random, Collections)),
        < 120 => new ReadStep(
            DrawAt(random),
            Any<ReadPrecondition>(random),
            Any<Level>(random),
            Any<BodyCompression>(random),
            random.Next(4) == 0,
            random.Next(2) == 0),
        < 145 => new PageStep(
            random.Next(4), random.Next(1, 6), One(random, Collections), One(random, Filters), One(random, Sorts), One(random, Fields), random.Next(3) == 0 ? 50 : random.Next(1, 5), Any<Level>(random),
            Any<BodyCompression>(random), random.Next(3) == 0, random.Next(2) == 0),
        < 165 => new FollowStep(random.Next(4), random.Next(1, 6), random.Next(2) == 0 ? null : One(random, Collections), random.Next(2) == 0, random.Next(3) == 0 ? 1000 : random.Next(1, 30), random.Next(3) == 0),
        < 172 => DrawSelection(random),
        < 175 => new EmptyStep(One(random, Collections), random.Next(2) == 0, random.Next(2) == 0),
        < 181 => new RepeatBulkRequestStep(random.Next(5)),
        < 185 => new OutcomeStep(random.Next(40)),
        < 189 => new IndexStep(One(random, Collections), One(random, ["n", "g", "w"]), random.Next(3) > 0),
        < 193 => new TimeStep(7),
        < 195 => new BurstStep("many", One(random, [30, 300, 1500]), One(random, [20, 150, 300])),
        < 197 => new RestartStep(random.Next(2) == 0),
        < 199 => new BackupStep(),
        _ => new RestoreStep(),
    };

    private static ConstraintStep DrawRule(Random random)
    {
        var collection = One(random, Collections);
        var isBesideWrites = random.Next(3) == 0;
        var rule = collection == "many" && random.Next(4) > 0 ? UniqueConstraint.OfMany : random.Next(UniqueConstraint.All.Length);
        return random.Next(10) switch
        {
            < 4 => new UniqueStep(collection, rule, isBesideWrites),
            < 6 => new SchemaStep(collection, random.Next(SchemaConstraint.All.Length), isBesideWrites),
            _ => new DropStep(random.Next(100), isBesideWrites),
        };
    }

    private static BulkChangeStep DrawSelection(Random random) => new(
        One(random, Collections),
        One(random, BulkFilters),
        One<Kind?>(random, [null, Kind.Merge, Kind.Operations]),
        random.Next(Values),
        Limit: random.Next(3) * 7,
        HasKey: random.Next(2) == 0);

    private static AggregationStep DrawSum(Random random) =>
        new(One(random, Collections), One(random, Filters), One(random, ["g", "w[day]", "l[].p"]));

    private static HistoryStep DrawPast(Random random) => new(random.Next(4), DrawSum(random), One(random, Sorts), random.Next(3) == 0);

    private static WriteStep DrawWrite(Random random)
    {
        var isBatch = random.Next(3) == 0;
        var acks = random.Next(3) == 0 ? Any<Acknowledged>(random) : Acknowledged.Unstated;
        var isPlain = acks == Acknowledged.Leader && random.Next(2) == 0; // what goes with an early answer is seldom drawn by itself
        var parts = Enumerable.Range(0, isBatch ? random.Next(1, 4) : 1)
            .Select(_ => isPlain ? new(One(random, Plain), DrawAt(random), Guard.None, random.Next(Values)) : DrawPart(random, isBatch)).DistinctBy(part => part.At).ToList();
        return new(
            parts,
            isBatch,
            isPlain ? KeyUse.None : Any<KeyUse>(random),
            random.Next(random.Next(3) == 0 ? 100 : 4),
            acks,
            Any<BodyCompression>(random),
            Any<PreferReturn>(random),
            random.Next(2) == 0);
    }

    private static Part DrawPart(Random random, bool isBatch)
    {
        var kind = isBatch ? Any<Kind>(random) : (Kind)random.Next((int)Kind.Check);
        kind = kind == Kind.Delete && random.Next(3) == 0 ? Kind.Put : kind; // most of what is asked for is to be there
        var guard = random.Next(3) == 0 ? Guard.None : Any<Guard>(random);
        guard = (kind, guard) switch
        {
            (Kind.Check, Guard.None) => Guard.Any, // it has one
            (Kind.Delete, Guard.Absent) => Guard.None, // which nobody promises to take or to refuse
            _ when !isBatch => guard,
            (Kind.Post, _) => Guard.None,
            (_, Guard.Compressed) => Guard.Current, // versions, not tags
            (Kind.Merge or Kind.Operations, Guard.Absent) => Guard.None,
            _ => guard,
        };
        return new(
            kind, DrawAt(random), guard, random.Next(Values), random.Next(3) == 0 ? Any<ExpiryChoice>(random) : ExpiryChoice.Unstated);
    }

    private static DocumentAt DrawAt(Random random) => One(random, Documents);

    private static T One<T>(Random random, IReadOnlyList<T> values) => values[random.Next(values.Count)];

    private static T Any<T>(Random random)
        where T : struct, Enum => One(random, Enum.GetValues<T>());
}
