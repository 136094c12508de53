using Microsoft.Data.Sqlite;
using RestReplicas.Storage;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.State;
using static RestReplicas.Tests.Storage.Constraints.ConstraintCommands;

namespace RestReplicas.Tests.Storage.Constraints;

/// <summary>A put that keeps its unique values skips their look-up. Earlier releases do not, and must reach the same state.</summary>
public sealed class KeptValueTests : IDisposable
{
    private const int Ids = 12;

    private static readonly string[] Definitions = ["n\n\n", "m\n\n", "n\ni\n", "n,m\n\n", "n\n\nopen=true", "n[]\n\n"];
    private static readonly string[] OddValues = ["null", "{}", "[1,2]", "true", "1.0", "\"a\"", "\"A\"", "\"\\u0061\""];

    private readonly Machine _skipping = new(skipsKeptValues: true);
    private readonly Machine _reference = new(skipsKeptValues: false);
    private long _time = 1;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 12)];

    public void Dispose()
    {
        _skipping.Dispose();
        _reference.Dispose();
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Random_commands_have_the_same_outcomes_and_digests_with_and_without_the_shortcut(int seed)
    {
        var random = new Random(seed);
        Apply(PutDocuments(seed % 2 == 0 ? 450 : 1, i => 1000 + i)); // with many documents, a new index takes several steps
        var lastIndex = DefineIndex("one", Definitions[0]);
        var outcomes = new HashSet<Type>();
        for (var step = 0; step < 600; step++)
        {
            _time += random.Next(3);
            switch (random.Next(100))
            {
                case < 3: lastIndex = DefineIndex(DrawName(random), Definitions[random.Next(Definitions.Length)]); break;
                case < 5: Apply(CommandOf(new Change.DeleteIndex("things", "two"))); break;
                case < 6 when step > 400: Apply(CommandOf(new Change.DeleteAll("things", KeepsIndexes: true))); break;
                case < 20: Apply(CommandOf(lastIndex)); break;
                default: outcomes.Add(Apply(DrawWrite(random)).GetType()); break;
            }
        }

        Assert.Superset(new HashSet<Type> { typeof(Outcome.Done), typeof(Outcome.NotUnique) }, outcomes);
    }

    [Theory]
    [InlineData(1000, null)]
    [InlineData(1001, 1000)]
    public void Kept_values_count_towards_the_limit_of_an_entry(int documents, int? refused)
    {
        for (var index = 0; index < 10; index++)
        {
            DefineIndex($"i{index}", "n\n\n");
        }

        Apply(PutDocuments(1000, i => i));
        Apply(PutN("d1000", 1000));

        var outcome = Apply(PutDocuments(documents, i => i));

        Assert.Equal(refused is { } change ? new Outcome.TooManyValues(change, "i9") : null, outcome as Outcome.TooManyValues);
    }

    [Fact]
    public void A_put_that_keeps_its_value_does_not_read_the_unique_entries()
    {
        DefineIndex("one", Definitions[0]);
        Apply(PutN("a", 1));
        _skipping.Connection.Run("UPDATE claims SET id = 'damaged'");

        Assert.IsType<Outcome.Done>(_skipping.Apply(PutN("a", 1), _time).Outcome);
        Assert.Throws<DamagedStateException>(() => _skipping.Apply(PutN("b", 1), _time));
    }

    [Fact]
    public void A_damaged_row_does_not_count_as_the_holder_of_its_value()
    {
        DefineIndex("one", Definitions[0]);
        Apply(CommandOf(PutOf("a", 1), PutOf("b", 2)));
        _skipping.Connection.Run("""UPDATE documents SET body = CAST('{"n":2}' AS BLOB) WHERE id = 'a'""");

        Assert.Equal(new Outcome.NotUnique(0, "one", "b"), _skipping.Apply(PutN("a", 2), _time).Outcome);
    }

    private static string DrawName(Random random) => random.Next(3) == 0 ? "one" : "two";

    /// <summary>Most values are the document's own number, so that most puts keep them.</summary>
    private static string DrawValue(Random random, int own) => random.Next(10) switch
    {
        0 => OddValues[random.Next(OddValues.Length)],
        1 => random.Next(Ids).ToString(CultureInfo.InvariantCulture),
        _ => own.ToString(CultureInfo.InvariantCulture),
    };

    private Command DrawWrite(Random random)
    {
        var numbers = Enumerable.Range(0, 1 + random.Next(4)).Select(_ => random.Next(Ids)).Distinct();
        var command = CommandOf([.. numbers.Select(number => DrawChange(random, number))]);
        return random.Next(8) == 0 ? command with { Kind = CommandKind.BulkChange } : command;
    }

    private Change DrawChange(Random random, int number)
    {
        var id = $"x{number}";
        if (random.Next(15) == 0)
        {
            return new Change.Delete("things", id, null);
        }

        var open = random.Next(4) == 0 ? "false" : "true";
        var put = PutOf(id, $"{DrawValue(random, number)},\"m\":{DrawValue(random, number)},\"open\":{open}");
        return random.Next(5) == 0 ? put with { Expiry = Expiry.At(_time + random.Next(1, 10)) } : put;
    }

    /// <summary>Returns the change that checks the next documents for the index.</summary>
    private ConstraintChange.CheckUniqueIndex DefineIndex(string name, string definition)
    {
        Apply(CommandOf(new ConstraintChange.PutUniqueIndex("things", name, definition)));
        return new("things", name, _reference.LastIndex);
    }

    private Outcome Apply(Command command)
    {
        var expected = _reference.Apply(command, _time);
        var actual = _skipping.Apply(command, _time);
        Assert.Equal(OutcomeCodec.Encode(expected.Outcome).ToArray(), OutcomeCodec.Encode(actual.Outcome).ToArray());
        Assert.Equal(expected.Digest, actual.Digest);
        return actual.Outcome;
    }

    private sealed class Machine : IDisposable
    {
        private readonly StoreWorld _world = new();
        private readonly StateMachine _state;

        public Machine(bool skipsKeptValues)
        {
            var file = _world.Data.Database;
            _world.Close();
            Connection = SqliteConnections.OpenWriter(file, create: false);
            _state = new StateMachine(Connection, skipsKeptValues: skipsKeptValues);
            Connection.Run("BEGIN");
        }

        public SqliteConnection Connection { get; }

        public long LastIndex => _state.LastIndex;

        public (Outcome Outcome, StateDigest Digest) Apply(Command command, long time)
        {
            _state.Begin();
            var applied = _state.Apply(StoreWorld.CommandEntry(1, LastIndex + 1, command, time));
            _state.Finish();
            return (applied.Outcome!, _state.Digest);
        }

        public void Dispose()
        {
            _state.Indexes.Reset();
            Connection.Dispose();
            _world.Dispose();
        }
    }
}
