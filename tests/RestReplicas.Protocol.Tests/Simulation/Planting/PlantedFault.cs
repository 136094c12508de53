namespace RestReplicas.Protocol.Tests.Simulation.Planting;

/// <summary>
/// A bug, as the smallest change that makes it.
/// </summary>
/// <param name="Find">Code that stands in one place. A space also means a line break.</param>
/// <param name="Replace">The replacement code.</param>
/// <param name="Seed">The first seed that the search tries.</param>
internal sealed record PlantedFault(string Name, string Find, string Replace, int Seed)
{
    public override string ToString() => Name;

    /// <summary>One fault for each rule that the simulator claims to check.</summary>
    public static readonly IReadOnlyList<PlantedFault> All =
    [
        // Votes.
        new(
            "a vote is given before it is saved",
            "_local.TermTicket, correlation, () => new VoteResponse",
            "0, correlation, () => new VoteResponse",
            4),
        new(
            "a candidate does not wait for its own vote",
            "_local.RaiseTerm(_local.Term.Next, _local.Disk);",
            "_local.RaiseTerm(_local.Term.Next, _local.Disk); RequestVotes(preVote: false); CountBallots();",
            26),
        new(
            "a voter votes twice in a term",
            "request.Header.Term == _local.Term && _local.VotedFor is { } voted && voted != request.Header.Disk",
            "false",
            25),
        new("a voter forgets what its log has", ": request.Last < Log.Last ? VoteRefusal.LogBehind", "", 5),
        new("a message of an older term is taken", "if (sender.Term < _local.Term)", "if (false)", 37),

        // Saving and acknowledging.
        new(
            "an append is acknowledged before it is saved",
            "ticket, matched: true, () => _local.PositionAt(Math.Min(verified, Saves.SavedIndex))",
            "_local.TermTicket, matched: true, () => _local.PositionAt(verified)",
            1),
        new("a save under way counts for entries removed since", "save.Through = Math.Min(save.Through, first - 1);", ";", 87),
        new("removed entries still count as saved", "SavedIndex = Math.Min(SavedIndex, first - 1);", ";", 11),
        new("what is not saved here is applied", "Math.Min(_local.Commit, Saves.SavedIndex)", "_local.Commit", 1),

        // Committing and truncating.
        new(
            "a follower commits beyond what the message verified",
            "Math.Min(append.Commit, verified)",
            "Math.Min(append.Commit, Log.LastIndex)",
            25),
        new(
            "entries are removed without a conflict",
            "while (known < entries.Count && Log.Contains(entries[known].Position))",
            "while (false)",
            5),
        new("a mismatch teaches nothing", "Next = Math.Max(Match, shared) + 1;", ";", 1),

        // The window.
        new("an entry under way counts as acknowledged", "0L, f => f.Match)", "0L, f => f.NextToSend - 1)", 4),
        new("a failed batch is not sent again", "_hasGap = false; End = null;", "_hasGap = false;", 5),
        new("a failed batch keeps its place in the window", "_window.Remove(sequence, isAccepted: false);", "", 1),
        new("a window has any number of batches", "&& Count < options.WindowBatches", "", 7),
        new("a window has any number of bytes", "&& Bytes < options.WindowBytes", "", 5),
        new("a batch follows one whose end is unknown", "_newest = sequence; End = null;", "_newest = sequence;", 4),

        // Reading.
        new("a read is confirmed by messages from before it", "oldest.FirstSequence <= answered", "true", 471),
        new("a read joins a confirmation under way", "oldest.FirstSequence <= answered", "oldest.FirstSequence - 12 <= answered", 3491),
        new(
            "a follower's read takes the index of an earlier request",
            "round.FirstSequence == sequence",
            "round.FirstSequence > sequence",
            1),
        new("a learner's question confirms its reads", "&& follower.Disk == other.Disk && Followers.Counts(follower)", "", 3033),
        new("a leader serves before its noop is applied", "Serving => _local.Applied >= NoopIndex &&", "Serving =>", 23),

        // Staleness.
        new(
            "a leader takes itself for fresh",
            "confirmation ?? _staleness.Best",
            "confirmation is null ? _staleness.Best : new(_local.Now, TimeSpan.Zero)",
            669),
        new("a new leader drops its bound", "confirmation ?? _staleness.Best", "_leader is null ? _staleness.Best : confirmation", 2),
        new("the quorum age is left out of the echo", "new(stamp, age)", "new(stamp, TimeSpan.Zero)", 1605),
        new("a stamp is echoed before the noop is applied", "Echo? echo = Serving && quorumAge", "Echo? echo = quorumAge", 211),
        new("a bound is used before its commit index is applied", "&& head.Commit <= applied", "", 1),

        // Idempotency, disks, members, lease.
        new("entries are dated by one clock", "null : walls[(walls.Count - 1) / 2]", "null : local.Now.Wall", 458),
        new("time stands still where clocks are set back", "Milliseconds + (long)((clock - Clock).TotalMilliseconds * Pace)", "Milliseconds", 3),
        new("a vote counts under any disk", "configuration?.Names(voter, disk) ??", "configuration is not null ||", 132),
        new(
            "an acknowledgement counts under any disk",
            "Find(voter) is { LostEntries: false }",
            "Find(voter.Name) is { LostEntries: false }",
            197),
        new("a majority bootstraps", "configuration?.Majority ?? voters.Count", "configuration?.Majority ?? (voters.Count / 2) + 1", 1),
        new(
            "nobody campaigns when Redis stays silent",
            "HasBeenSilentFor(rules.GiveUpAfter)",
            "HasBeenSilentFor(TimeSpan.FromDays(1))",
            443),

        new("a write that no message can carry is proposed", "if (payload.Length > MaxEntryBytes)", "if (false)", 1),

        // Trimming, snapshots, damage.
        new(
            "a log is trimmed beyond what is applied",
            "Math.Min(_local.Applied, Math.Min(bounds.Idle, keepAfter))",
            "Math.Min(Log.LastIndex, Math.Min(bounds.Idle, keepAfter) + 20)",
            1),
        new("what is trimmed is sent", "State != ProgressState.Replicate", "State == ProgressState.Probe", 4),
        new("a snapshot takes back what is committed", ": snapshot.At.Index > _local.Commit && !Log.Contains(snapshot.At);", ": true;", 33),
        new("the leader's snapshot needs nobody's word", "Integrity.VerifiedIndex >= snapshot.At.Index", "true", 619),
        new("a leader waits for its noop before it offers a snapshot", "isWanted = !Integrity.IsDamaged", "isWanted = Serving", 670),
        new("damage is not asked for", "CompareDigests(follower);", "", 401),
        new("a damaged leader stays", "Followers.IsHealthy(f) && f.Match == Log.LastIndex", "false", 175),

        // Levels.
        new(
            "an old release is not asked before the level rises",
            "FirstOrDefault(f => !HasConfirmedLevel(f, Options.MaxLevel))",
            "FirstOrDefault(f => false)",
            126),
        new("the level rises on an old word", "&& _local.Clock - follower.AnsweredSentAt?.Clock < Options.QuorumTimeout", "", 714),
        new("a node of an old release becomes a voter of a new level", "&& HasConfirmedLevel(follower, Configuration.Level)", "", 2848),
        new("a follower is sent a level that it cannot read", "IsStorageFull) && Followers.CanRead(follower)", "IsStorageFull)", 804),
        new(
            "a command of the new level comes before the level",
            "_local.Configurations.LevelAt(Math.Max(_local.Applied, _leader?.NoopIndex ?? 0))",
            "Options.MaxLevel",
            4),
    ];
}
