using System.Buffers.Binary;

namespace RestReplicas.Protocol.Tests.Simulation;

/// <summary>One write of the simulated clients: <paramref name="Value"/> is unique; <paramref name="IdempotencyKey"/> its idempotency key, or 0.</summary>
/// <param name="IfVersion">The index that must have written the key last; -1: no condition.</param>
internal readonly record struct SimCommand(int Key, long Value, long IdempotencyKey, long IfVersion)
{
    /// <summary>The level that a node must read to apply it.</summary>
    public byte Level { get; init; }

    /// <summary>When a relay made the key; 0 for a client's own.</summary>
    public long MadeAt { get; init; }

    public int Padding { get; init; }

    public ReadOnlyMemory<byte> Encode()
    {
        var bytes = new byte[37 + Padding];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, Key);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(4), Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(12), IdempotencyKey);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(20), IfVersion);
        bytes[28] = Level;
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(29), MadeAt);
        return bytes;
    }

    public static SimCommand Decode(ReadOnlySpan<byte> bytes) => new(
        BinaryPrimitives.ReadInt32LittleEndian(bytes),
        BinaryPrimitives.ReadInt64LittleEndian(bytes[4..]),
        BinaryPrimitives.ReadInt64LittleEndian(bytes[12..]),
        BinaryPrimitives.ReadInt64LittleEndian(bytes[20..]))
    {
        Level = bytes[28],
        MadeAt = BinaryPrimitives.ReadInt64LittleEndian(bytes[29..]),
    };
}

/// <summary>The state that the log makes: registers, and the idempotency records: clients' of the last 24 hours, relays' of the last seconds.</summary>
internal sealed class SimState
{
    /// <summary>Short, so that relays repeat what has just been forgotten.</summary>
    private const long KeptForRelays = 2000;
    private const long MaxAhead = 500;

    private static readonly long Kept = (long)TimeSpan.FromHours(24).TotalMilliseconds;

    private Dictionary<int, (long Value, long Version)> _registers = [];
    private Dictionary<long, (long At, long Index)> _records = [];
    private Dictionary<long, (long At, long MadeAt)> _relayed = [];
    private long _forgotten;

    public long Applied { get; private set; }

    /// <summary>Depends on everything that was applied and what came of it.</summary>
    public ulong Digest { get; private set; } = 14695981039346656037;

    /// <summary>Damage was done to it; whatever is applied later does not undo that.</summary>
    public bool IsCorrupt { get; private set; }

    public StateDigest StateDigest => new(Applied, new(1, Digest));

    public IReadOnlyDictionary<int, (long Value, long Version)> Registers => _registers;

    public void Corrupt()
    {
        IsCorrupt = true;
        Digest ^= 0x5ca55ca5;
    }

    public SimState Copy() => new()
    {
        _registers = new(_registers),
        _records = new(_records),
        _relayed = new(_relayed),
        _forgotten = _forgotten,
        Applied = Applied,
        Digest = Digest,
        IsCorrupt = IsCorrupt,
    };

    /// <summary>True: the command took effect; false: refused, or replayed; null: no command.</summary>
    public bool? Apply(Entry entry)
    {
        Ensure.That(entry.Index == Applied + 1, "entries are applied in order");
        Applied = entry.Index;
        var effect = entry.Kind == EntryKind.Command ? ApplyCommand(entry) : (bool?)null;
        Digest = (Digest ^ entry.Checksum ^ (effect == true ? 1UL : 2UL)) * 1099511628211;
        return effect;
    }

    private bool ApplyCommand(Entry entry)
    {
        var command = SimCommand.Decode(entry.Payload.Span);
        if (command.MadeAt != 0 && IsRepeated(command, entry.Timestamp))
        {
            return false;
        }

        if (command.IdempotencyKey != 0 && (command.MadeAt == 0 || command.MadeAt > entry.Timestamp + MaxAhead))
        {
            if (_records.TryGetValue(command.IdempotencyKey, out var record) && entry.Timestamp - record.At < Kept)
            {
                return false;
            }

            _records[command.IdempotencyKey] = (entry.Timestamp, entry.Index);
        }

        var version = _registers.TryGetValue(command.Key, out var register) ? register.Version : 0;
        if (command.IfVersion >= 0 && command.IfVersion != version)
        {
            return false;
        }

        _registers[command.Key] = (command.Value, entry.Index);
        return true;
    }

    /// <summary>Whether a relay's request was done, or may have been: whatever was forgotten is no newer than <see cref="_forgotten"/>.</summary>
    private bool IsRepeated(SimCommand command, long now)
    {
        foreach (var (key, (_, madeAt)) in _relayed.Where(relayed => now - relayed.Value.At >= KeptForRelays).ToList())
        {
            _relayed.Remove(key);
            _forgotten = Math.Max(_forgotten, madeAt);
        }

        return _relayed.ContainsKey(command.IdempotencyKey) || _records.ContainsKey(command.IdempotencyKey) || command.MadeAt <= _forgotten
            || (command.MadeAt <= now + MaxAhead && !_relayed.TryAdd(command.IdempotencyKey, (now, command.MadeAt)));
    }
}
