namespace RestReplicas.Replication.Pending;

/// <summary>
/// Ties a command to the earlier writes from whose documents it was computed. Its changes require the versions that those writes make.
/// A version is a position in the log, so the command is encoded only when it is proposed (PROTOCOL.md, The life of a write).
/// </summary>
/// <param name="earlier">For the number of each such change, the write with a put of the same document, which was queued before.</param>
internal sealed class WriteBasis(IReadOnlyDictionary<int, PendingWrite> earlier, Command command, bool hashesKey)
{
    /// <summary>A version that no document has. No other version takes more bytes.</summary>
    private static readonly Position NoVersion = new(new Term(long.MaxValue), long.MaxValue);

    /// <summary>Whether an earlier write is held. The new write must not overtake a held write.</summary>
    public bool IsHeld => earlier.Values.Any(write => write.IsHeld);

    /// <summary>Encodes the command with conditions that never hold, so that it is stale.</summary>
    public ReadOnlyMemory<byte> EncodeStale() => Encode(_ => NoVersion);

    /// <summary>Encodes the command as the write with that number in a batch, which is appended from a position on.</summary>
    public ReadOnlyMemory<byte> EncodeIn(List<PendingWrite> batch, int number, Position first) => Encode(write =>
    {
        // Make the command stale if the earlier write has failed: that write has no position, or another entry may get its position.
        if (write.Result is not (null or WriteResult.Applied or WriteResult.AcksIncomplete))
        {
            return NoVersion;
        }

        if (write.Position is { } position)
        {
            return position;
        }

        var place = batch.LastIndexOf(write, number);
        Ensure.That(place >= 0, "writes are proposed in the order in which they were queued");
        return first with { Index = first.Index + place };
    });

    private ReadOnlyMemory<byte> Encode(Func<PendingWrite, Position> versionOf)
    {
        var changes = command.Changes.ToArray();
        foreach (var (number, write) in earlier)
        {
            changes[number] = changes[number] with { Condition = new Condition.Unchanged(versionOf(write)) };
        }

        return CommandCodec.Encode(command with { Changes = changes }, hashesKey);
    }
}
