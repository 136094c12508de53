using RestReplicas.Storage.Constraints;
using static RestReplicas.Tests.Storage.Constraints.ConstraintCommands;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Constraints;

/// <summary>The state machine applies rules. No leader removes hidden rows here, or proposes steps.</summary>
public sealed class UniqueEntryTests : StoreTest
{
    private const long Later = 1_000_000;

    private ConstraintRow Rule => World.Reader.Constraints["things"].Find("one")!.Row;

    [Theory]
    [InlineData("expired")]
    [InlineData("emptied")]
    public async Task A_unique_value_freed_by_expiry_or_emptying_can_be_reused_and_stays_taken_when_the_old_document_is_purged(string how)
    {
        var expiry = how == "expired" ? Expiry.At(Later) : null;
        await World.RunAll(Unique(), CommandOf(PutOf("a", 1) with { Expiry = expiry }, PutOf("b", 2) with { Expiry = expiry }));
        var version = World.Applied[^1].Position;
        await World.RunAll(how == "emptied" ? [CommandOf(new Change.DeleteAll("things", KeepsIndexes: false))] : []);

        Assert.IsType<Outcome.Done>(await World.Run(CommandOf(PutOf("x", 1), PutOf("y", 2)), Later));
        Assert.Equal(new Outcome.NotUnique(0, "one", "x"), await World.Run(PutN("a", 1), Later));
        Assert.IsType<Outcome.Done>(await World.Run(PutN("a", 3), Later));
        await World.Run(CommandOf(new Change.RemoveHidden("things", "b", version)), Later);

        Assert.Equal(new Outcome.NotUnique(0, "one", "x"), await World.Run(PutN("z", 1), Later));
        Assert.Equal(new Outcome.NotUnique(0, "one", "y"), await World.Run(PutN("z", 2), Later));
        Assert.Equal(3, World.CountUniqueEntries());
        World.CheckRows();
    }

    [Fact]
    public async Task Erasing_a_document_of_an_emptied_collection_removes_its_unique_index_entries()
    {
        await World.RunAll(Unique(), PutN("a", 1), CommandOf(new Change.DeleteAll("things", KeepsIndexes: true)));

        await World.Run(CommandOf(new Change.Forget("things", "a")));

        Assert.Equal(0, World.CountUniqueEntries());
    }

    [Fact]
    public async Task A_unique_index_build_skips_expired_and_deleted_documents()
    {
        await World.RunAll(PutN("a", 1), CommandOf(new Change.DeleteAll("things", KeepsIndexes: true)), PutN("c", 1));
        await World.Run(CommandOf(PutOf("b", 1) with { Expiry = Expiry.At(Later) }));

        await World.Run(Unique(), Later);

        Assert.Equal((ConstraintState.Ready, 1), (Rule.State, World.CountUniqueEntries()));
    }

    /// <summary>All nodes must end a step at the same document, so these numbers never change.</summary>
    [Theory]
    [InlineData(201, 1, 0, "d199")]
    [InlineData(12, 1000, 0, "d009")]
    [InlineData(5, 1, 300_000, "d003")]
    public async Task A_unique_index_build_step_ends_at_200_documents_or_10000_values_or_1_MiB(
        int documents, int values, int bytes, string last)
    {
        var padding = $"\"{new string('x', bytes)}\"";
        await World.Run(PutDocuments(documents, i => $"[{string.Join(',', Enumerable.Range(i * values, values))}],\"m\":{padding}"));

        await World.Run(Unique("n[]"));
        Assert.Equal((ConstraintState.Checking, last), (Rule.State, Rule.Reached));

        await World.Run(UniqueIndexBuildStep(Rule.Number));
        Assert.Equal((ConstraintState.Ready, documents * values), (Rule.State, World.CountUniqueEntries()));
    }

    [Fact]
    public async Task Outdated_build_and_cleanup_steps_do_not_affect_a_recreated_unique_index()
    {
        await World.RunAll(PutDocuments(201, i => i), Unique());
        var deleted = Rule.Number;
        await World.RunAll(CommandOf(new Change.DeleteIndex("things", "one")), Unique());

        await World.RunAll(UniqueIndexBuildStep(deleted), CommandOf(new ConstraintChange.RemoveUniqueEntries(Rule.Number)));
        Assert.Equal((ConstraintState.Checking, 400), (Rule.State, World.CountUniqueEntries()));

        await World.RunAll(
            CommandOf(new ConstraintChange.RemoveUniqueEntries(deleted)),
            UniqueIndexBuildStep(Rule.Number),
            UniqueIndexBuildStep(Rule.Number));
        Assert.Equal((ConstraintState.Ready, 201), (Rule.State, World.CountUniqueEntries()));
        World.CheckRows();
    }

    [Fact]
    public async Task A_write_by_filter_that_hits_a_unique_conflict_can_be_retried_with_the_same_idempotency_key()
    {
        await World.RunAll(Unique(), PutN("a", 1));

        var conflicting = await World.Run(PutN("b", 1) with { Kind = CommandKind.BulkChange, Key = Key("k") });
        var computedAgain = await World.Run(PutN("c", 2) with { Kind = CommandKind.BulkChange, Key = Key("k") });

        Assert.IsType<Outcome.Stale>(conflicting);
        Assert.IsType<Outcome.Done>(computedAgain);
    }

    [Fact]
    public async Task A_write_validated_against_an_outdated_schema_is_not_applied_and_is_reported_as_Stale()
    {
        await World.Run(Schema());
        var old = World.LastIndex();
        await World.Run(Schema("""{"required":["m"]}"""));
        var present = World.LastIndex();
        var refusal = new Change.Invalid("things", "a", null, old, [new("#", "Wrong.")]);

        Assert.IsType<Outcome.Stale>(await World.Run(PutN("a", 1)));
        Assert.IsType<Outcome.Stale>(await World.Run(CommandOf(PutOf("a", 1) with { Schema = old })));
        Assert.IsType<Outcome.Stale>(await World.Run(CommandOf(refusal)));
        Assert.IsType<Outcome.SchemaViolation>(await World.Run(CommandOf(refusal with { Schema = present })));
        Assert.IsType<Outcome.Done>(await World.Run(CommandOf(PutOf("a", 1) with { Schema = present }))); // only the leader validates

        await World.Run(CommandOf(new ConstraintChange.DeleteSchema("things", null)));
        Assert.IsType<Outcome.Stale>(await World.Run(CommandOf(PutOf("a", 1) with { Schema = present })));
    }

    [Fact, Tier(Tier.Full)]
    public async Task Constraints_give_the_same_outcomes_and_digest_after_a_snapshot_install_and_a_restart()
    {
        await World.RunAll(PutDocuments(300, i => i), Unique());
        var rule = Rule.Number;
        await World.Run(CommandOf(new ConstraintChange.PutSchema("others", null, "{}"u8.ToArray())));
        using var other = new StoreWorld();
        other.Install(await World.SendSnapshot(other), new HardState(new(1), null));
        Command[] commands =
        [
            PutN("x", 0), CommandOf(PutOf("d000", 1), PutOf("d001", 0)), UniqueIndexBuildStep(rule), PutN("x", 299), Delete("d299"),
            PutN("x", 299),
            CommandOf(new Change.Put("others", "a", null, "{}"u8.ToArray())),
        ];

        await World.RunAll(commands);
        await other.RunAll(commands[..3]);
        other.Reopen();
        await other.RunAll(commands[3..]);

        Assert.Equal(World.Digests[^1], other.Digests[^1]);
        Assert.Equal(
            ["NotUnique", "Done", "Done", "NotUnique", "Done", "Done", "Stale"],
            other.Applied.TakeLast(commands.Length).Select(entry => entry.Outcome!.GetType().Name));
        other.CheckRows();
    }

    /// <summary>Other releases compare their digests with it.</summary>
    [Theory]
    [InlineData(ClusterLevel.AllVersions - 1, "6338c0dcd86fc41f2e1167971cd5e64e")]
    [InlineData(ClusterLevel.Newest, "84414d7c76f2cd513e4326c06261091b")]
    public async Task The_digest_of_constraints_and_unique_index_entries_never_changes(int level, string digest)
    {
        World = await AtLevel(level);
        await World.RunAll(PutN("a", 1), Unique(), PutN("b", "\"x\""), Schema());

        Assert.Equal(digest, World.Digests[^1].Digest.Sum.ToString("x32", null));
    }

    /// <summary>Writes change both checked and unchecked documents.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_unique_index_built_during_concurrent_writes_has_one_entry_per_document_value(int seed)
    {
        const int Documents = 500;
        var random = new Random(seed);
        await World.RunAll(PutDocuments(Documents, i => $"[{i}]"), Unique("n[]"));
        for (var step = 0; step < 5; step++)
        {
            await World.RunAll([.. Enumerable.Range(0, 80).Select(_ => Draw()), UniqueIndexBuildStep(Rule.Number)]);
        }

        var values = World.List("things", null, Documents).Items
            .SelectMany(item => JsonElement.Parse(item.Body).GetProperty("n").EnumerateArray().Select(n => n.GetInt32()).Distinct())
            .ToList();
        Assert.Distinct(values);
        Assert.Equal((ConstraintState.Ready, values.Count), (Rule.State, World.CountUniqueEntries()));
        World.CheckRows();

        // New values are negative, so that no write takes the value of an unchecked document.
        Command Draw()
        {
            var number = random.Next(Documents);
            return random.Next(3) switch
            {
                0 => Delete($"d{number:D3}"),
                1 => PutN($"d{number:D3}", $"[{number},{random.Next(-99, 0)}]"),
                _ => PutN($"d{number:D3}", $"[{random.Next(-99, 0)},{random.Next(-99, 0)}]"),
            };
        }
    }
}
