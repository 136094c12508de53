namespace RestReplicas.Api.Consistency;

/// <summary>
/// Decides the next step of a read, as a pure function ("Reading" in PROTOCOL.md). It returns no step twice, so every read ends.
/// </summary>
internal static class ReadPlanner
{
    // Step 3 of "The life of a read" (docs/contribute/development.md): most reads are served from the state as it is.
    public static ReadDecision Decide(ReadRequirements read, ReadProgress progress, in ReadFacts node)
    {
        if (node.AwaitsData)
        {
            return new ReadDecision(ReadStep.Forward, ReadObstacle.NoData);
        }

        if (node.IsDamaged)
        {
            return new ReadDecision(ReadStep.Forward, ReadObstacle.Damaged);
        }

        if (IsRecentEnough(read, progress, node) && !AwaitsRestorePoint(read, progress))
        {
            return new ReadDecision(ReadStep.Serve);
        }

        if (read.Consistency == ReadConsistency.Linearizable && !progress.IsConfirmed)
        {
            return DecideUnconfirmed(progress, node);
        }

        // Waiting does not make a follower the leader.
        if (read.Consistency != ReadConsistency.Leader && !progress.Has(ReadStep.WaitBriefly))
        {
            // A leader that is asked sends the missing entries immediately. Its next regular message may come too late.
            var mayAsk = !read.OnlyIfCached && !progress.IsConfirmed && !progress.Has(ReadStep.AskBriefly);
            return new ReadDecision(mayAsk ? ReadStep.AskBriefly : ReadStep.WaitBriefly);
        }

        if (node.Leads)
        {
            return DecideAsLeader(read, progress, node);
        }

        var needsLeader = read is { Consistency: ReadConsistency.Leader, OnlyIfCached: false };
        return new ReadDecision(ReadStep.Forward, needsLeader ? ReadObstacle.NoLeader : ReadObstacle.TooStale);
    }

    /// <summary>Whether a read stops waiting for the state: it is recent enough, or waiting on this node can no longer help.</summary>
    public static bool EndsWait(ReadRequirements read, ReadProgress progress, in ReadFacts node) =>
        node.IsDamaged || IsRecentEnough(read, progress, node) || (read.Consistency == ReadConsistency.Leader && !node.Leads);

    /// <summary>Whether a read that is served may miss writes that the client expects. With a position, the client names them.</summary>
    public static bool MayBeBehind(ReadRequirements read, ReadProgress progress, in ReadFacts node) =>
        !node.Leads && !progress.IsConfirmed && read is { MinPosition: null, At: null };

    /// <summary>Whether the state meets the requirements of consistency, staleness and position.</summary>
    private static bool IsRecentEnough(ReadRequirements read, ReadProgress progress, in ReadFacts node)
    {
        var isConsistent = read.Consistency == ReadConsistency.Local || (read.Consistency == ReadConsistency.Leader && node.Leads);
        var isFresh = read.MaxStaleness is null || node.Staleness <= read.MaxStaleness;
        var hasSeen = IsDecided(read.Seen, node) || (progress.Has(ReadStep.Wait) && WasNeverAssigned(read.Seen, node));
        return (progress.IsConfirmed || (isConsistent && isFresh)) && IsDecided(read.MinPosition, node) && hasSeen;
    }

    private static ReadDecision DecideUnconfirmed(ReadProgress progress, in ReadFacts node)
    {
        if (node.HasFoundLeader)
        {
            return new ReadDecision(ReadStep.Forward, ReadObstacle.NotConfirmed);
        }

        if (progress.Has(ReadStep.Ask))
        {
            return GiveUp(ReadObstacle.NotConfirmed, node);
        }

        return new ReadDecision(node.SeeksLeader && !progress.Has(ReadStep.WaitForLeader) ? ReadStep.WaitForLeader : ReadStep.Ask);
    }

    /// <summary>Decides on the leader, which cannot pass the read on, and so uses all of the client's time.</summary>
    private static ReadDecision DecideAsLeader(ReadRequirements read, ReadProgress progress, in ReadFacts node)
    {
        var isOfLaterTerm = read.MinPosition is { } position && position.Term > node.Term;
        var hasBound = read.MaxStaleness is not null;
        if ((hasBound || isOfLaterTerm) && !progress.IsConfirmed && !progress.Has(ReadStep.Ask))
        {
            return new ReadDecision(ReadStep.Ask);
        }

        if (hasBound && !progress.IsConfirmed)
        {
            return GiveUp(ReadObstacle.TooStale, node);
        }

        // If a majority confirms this leader, no later term exists. The position is then from before the cluster was restored.
        if (isOfLaterTerm && progress.IsConfirmed)
        {
            return new ReadDecision(ReadStep.Refuse, ReadObstacle.WriteLost);
        }

        if (progress.Has(ReadStep.Wait))
        {
            return GiveUp(ReadObstacle.TooStale, node);
        }

        // A Replica-Until names the next position.
        var next = node.Last with { Index = node.Last.Index + 1 };
        if (read.NeedsHistory && read.MinPosition == next && !progress.Has(ReadStep.WaitForNextEntry))
        {
            return new ReadDecision(ReadStep.WaitForNextEntry);
        }

        return new ReadDecision(AwaitsRestorePoint(read, progress) ? ReadStep.WaitForRestorePoint : ReadStep.Wait);
    }

    /// <summary>Refuses the read. A stopping node asks the leader first, because it gives up before the client's time is over.</summary>
    private static ReadDecision GiveUp(ReadObstacle obstacle, in ReadFacts node) =>
        new(node.IsStopping ? ReadStep.Forward : ReadStep.Refuse, obstacle);

    private static bool AwaitsRestorePoint(ReadRequirements read, ReadProgress progress) =>
        read.At is not null && !progress.Has(ReadStep.WaitForRestorePoint);

    /// <summary>Whether the position is applied, or can never be: terms never decrease along the log.</summary>
    private static bool IsDecided(Position? required, in ReadFacts node) =>
        required is not { } position || position.Index <= node.Applied.Index || position.Term < node.Applied.Term;

    /// <summary>Whether only this leader could have assigned the position, and has not.</summary>
    private static bool WasNeverAssigned(Position? claimed, in ReadFacts node) =>
        claimed is { } position && node.Leads && position.Term == node.Term && position.Index > node.Last.Index;
}
