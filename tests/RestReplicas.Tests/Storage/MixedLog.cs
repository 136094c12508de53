using static RestReplicas.Tests.Storage.Constraints.ConstraintCommands;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage;

/// <summary>The log of a new cluster whose entries leave former versions, unique entries, idempotency keys and hidden documents.</summary>
internal sealed class MixedLog
{
    private readonly List<Entry> _entries = [];
    private readonly Random _random;
    private long _time = 1_766_300_000_000;

    public MixedLog(int seed)
    {
        _random = new(seed);
        var voter = new Voter(new("n1"), new(Guid.NewGuid()));
        var configuration = new ClusterConfiguration(new(Guid.NewGuid()), [voter]) { Level = ClusterLevel.Newest };
        _entries.Add(Entry.Create(new(new(1), 1), EntryKind.Configuration, _time, configuration.Encode()));
        Add(Unique());
    }

    public Entry[] Entries => [.. _entries];

    public MixedLog Add(Command command)
    {
        _time += _random.Next(3_000);
        _entries.Add(CommandEntry(1, _entries.Count + 1, command, _time));
        return this;
    }

    public MixedLog AddRandom(int count)
    {
        for (var i = 0; i < count; i++)
        {
            Add(DrawCommand() with { Key = DrawKey(), Author = Encoding.UTF8.GetBytes($"user{_random.Next(3)}") });
        }

        return this;
    }

    /// <summary>Ids and values are few, so that documents are often replaced and values are often taken.</summary>
    private Command DrawCommand()
    {
        var id = $"d{_random.Next(12)}";
        return _random.Next(100) switch
        {
            0 => CommandOf(new Change.DeleteAll("things", KeepsIndexes: true)) with { Kind = CommandKind.BulkChange },
            < 4 => CommandOf(new Change.Forget("things", id)),
            < 20 => Delete(id),
            < 30 => CommandOf(DrawPut(id) with { Expiry = Expiry.At(_time + _random.Next(30_000)) }),
            < 45 => CommandOf(DrawPut(id), DrawPut($"e{_random.Next(4)}")) with { Kind = CommandKind.Batch },
            _ => CommandOf(DrawPut(id)),
        };
    }

    private Change.Put DrawPut(string id) => PutOf(id, _random.Next(40));

    private IdempotencyKey? DrawKey() => _random.Next(8) switch
    {
        0 => Key($"k{_random.Next(20)}"),
        1 => Key($"relay:{_time - (_time % 60_000)}-{_random.Next(3)}"),
        _ => null,
    };
}
