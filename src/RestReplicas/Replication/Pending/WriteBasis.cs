namespace RestReplicas.Replication.Pending;

/// <summary>
/// Ties a command to an earlier write from whose document it was computed. The command requires the version that the earlier write makes.
/// That version is a position in the log, so the command is encoded only when it is proposed (PROTOCOL.md, The life of a write).
/// </summary>
/// <param name="earlier">A put of the same document, which was queued before.</param>
/// <param name="command">A command with one change.</param>
internal sealed class WriteBasis(PendingWrite earlier, Command command, bool hashesKey)
{
    /// <summary>A version that no document has. No other version takes more bytes.</summary>
    private static readonly Position NoVersion = new(new Term(long.MaxValue), long.MaxValue);

    /// <summary>Encodes the command with a condition that never holds, so that it is stale.</summary>
    public ReadOnlyMemory<byte> EncodeStale() => Encode(NoVersion);

    /// <summary>Encodes the command as the write with that number in a batch, which is appended from a position on.</summary>
    public ReadOnlyMemory<byte> EncodeIn(List<PendingWrite> batch, int number, Position first)
    {
        // After a failure, the earlier write has no position, or one that another entry may get.
        if (earlier.Result is not (null or WriteResult.Applied or WriteResult.AcksIncomplete))
        {
            return EncodeStale();
        }

        if (earlier.Position is { } position)
        {
            return Encode(position);
        }

        var place = batch.LastIndexOf(earlier, number);
        Ensure.That(place >= 0, "writes are proposed in the order in which they were queued");
        return Encode(first with { Index = first.Index + place });
    }

    private ReadOnlyMemory<byte> Encode(Position version)
    {
        var change = command.Changes[0] with { Condition = new Condition.Unchanged(version) };
        return CommandCodec.Encode(command with { Changes = [change] }, hashesKey);
    }
}
