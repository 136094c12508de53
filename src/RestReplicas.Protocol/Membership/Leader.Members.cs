namespace RestReplicas.Protocol;

/// <summary>
/// Membership (PROTOCOL.md, Members). New nodes announce themselves, and the leader replicates to them as learners. Voters change one
/// at a time, by an entry that is in force when it is appended (dissertation §4.1).
/// </summary>
internal sealed partial class Leader
{
    public const string NotInCharge = "This node does not lead, or is handing leadership over.";

    /// <summary>If a leader has this many followers, it adds no more learners.</summary>
    private const int MaxFollowers = 64;

    /// <summary>Why no change of the configuration is possible now; null if a change is possible.</summary>
    private string? ChangeRefusal =>
        !Serving || Transfer is not null ? NotInCharge
        : _local.Configurations.LastIndex > _local.Commit ? "Another change of voters or of the level is under way."
        : null;

    public void OnAnnounce(Header sender)
    {
        if (Followers.Find(sender.From) is { } known)
        {
            if (known.Disk != sender.Disk)
            {
                known.ReplaceDisk(sender.Disk, _local.Clock);
                known.MaxLevel = sender.MaxLevel;
            }
        }
        else if (Followers.All.Count < MaxFollowers || IsVoterOrReplacing(sender.From))
        {
            // Start with the last entry, not after it: sending it shows whether the logs differ.
            Followers.Add(sender.From, next: Log.LastIndex, sender.MaxLevel);
        }
    }

    public Effect ChangeVoters(ChangeVoters change)
    {
        if (change.Votes && Serving && IsVoterWithItsDisk(change.Name))
        {
            // Nothing is appended. The position is in this leader's term, and the node votes once that position is committed.
            return new ConfigurationChanged(_local.PositionAt(Math.Max(_local.Commit, _local.Configurations.LastIndex)));
        }

        if (!change.Votes && ChangeRefusal is null && !IsVoterOrReplacing(change.Name))
        {
            return new ConfigurationRefused($"{change.Name} is not a voter.") { IsNoVoter = true };
        }

        if ((ChangeRefusal ?? (change.Votes ? RefuseAdding(change.Name) : RefuseRemoving(change.Name))) is { } why)
        {
            return new ConfigurationRefused(why);
        }

        var next = change.Votes ? WithVoter(Followers.Find(change.Name)!) : Configuration.Without(change.Name);
        return new ConfigurationChanged(Append(next));
    }

    public Effect RaiseLevel() => (ChangeRefusal ?? RefuseRaising()) is { } why
        ? new ConfigurationRefused(why)
        : new ConfigurationChanged(Append(Configuration with { Level = Options.MaxLevel }));

    /// <summary>
    /// Whether the node is a voter, or one whose disk is being replaced. It is added even if there are too many learners.
    /// </summary>
    private bool IsVoterOrReplacing(NodeName name) => Configuration.Find(name) is not null || Configuration.Replacing.Contains(name);

    /// <summary>Whether the node is a voter, and is not known to have another disk than the one that votes.</summary>
    private bool IsVoterWithItsDisk(NodeName name) =>
        Configuration.Find(name) is { } voter && (Followers.Find(name)?.Disk ?? voter.Disk) == voter.Disk;

    private ClusterConfiguration WithVoter(Progress follower) => Configuration.With(new(follower.Name, follower.Disk!.Value));

    /// <summary>
    /// Returns why the level cannot be raised; null if it can. The level rises only if all voters and learners can read it: learners copy
    /// the log, too, and may become voters. A new leader knows all learners only after <see cref="ReplicaOptions.LearnerTimeout"/>.
    /// </summary>
    private string? RefuseRaising()
    {
        if (Configuration.Level >= Options.MaxLevel)
        {
            return $"The cluster is at level {Configuration.Level}, the newest that this node knows.";
        }

        if (_local.Clock - Since < Options.LearnerTimeout)
        {
            return $"This node has led for less than {Options.LearnerTimeout.TotalSeconds:0} s, so it may not know all nodes yet. "
                + "Try again after that.";
        }

        return Followers.All.FirstOrDefault(f => !HasConfirmedLevel(f, Options.MaxLevel)) switch
        {
            null => null,
            { AnsweredAt: not null } old when old.MaxLevel < Options.MaxLevel =>
                $"{old.Name} runs a release that reads levels up to {old.MaxLevel}. Upgrade it first.",
            var silent => $"{silent.Name} does not answer, so it is not known which levels it can read.",
        };
    }

    private string? RefuseRemoving(NodeName name) =>
        name == _local.Name ? $"{name} leads; hand leadership over first (POST /cluster/transfer)."
        : !HasLiveMajority(Configuration.Without(name)) ? "Too few of the remaining voters are alive."
        : null;

    private string? RefuseAdding(NodeName name)
    {
        if (Configuration.Find(name) is not null)
        {
            return $"{name} votes with another disk; remove that voter first.";
        }

        var follower = Followers.Find(name);
        if (follower is not null && !Followers.CanRead(follower))
        {
            return $"{name} runs a release that reads levels up to {follower.MaxLevel}, and the cluster is at level {Configuration.Level}. "
                + "Upgrade it first.";
        }

        if (follower is null || !IsCaughtUp(follower))
        {
            return $"{name} has not caught up as a learner.";
        }

        return HasLiveMajority(WithVoter(follower)) ? null : "Too few of the voters would be alive.";
    }

    /// <summary>
    /// Whether the follower's reply to a recent message says that it can read the level. The reply still holds, because a rollback to an
    /// older release takes longer than <c>QuorumTimeout</c>.
    /// </summary>
    private bool HasConfirmedLevel(Progress follower, int level) =>
        follower.MaxLevel >= level && _local.Clock - follower.AnsweredSentAt?.Clock < Options.QuorumTimeout;

    /// <summary>
    /// Whether a node may become a voter: it can read this log, has all entries from before this leader's term, and is nearly current. A
    /// node with a copy of another voter's data directory has that voter's disk id, so it is never accepted.
    /// </summary>
    private bool IsCaughtUp(Progress follower) =>
        follower.TrustedDisk is { } disk
        && !Configuration.Voters.Any(v => v.Disk == disk && v.Name != follower.Name)
        && HasConfirmedLevel(follower, Configuration.Level)
        && follower.Match >= NoopIndex
        && Followers.IsNearlyCurrent(follower);

    private bool HasLiveMajority(ClusterConfiguration configuration) =>
        Followers.HasMajority(configuration, follower => !follower.LostEntries && Followers.IsAlive(follower));

    /// <summary>
    /// Removes learners that have been silent for too long. If a voter's disk was exchanged or has lost entries, removes that disk from the
    /// configuration, and adds the new one later.
    /// </summary>
    private void CheckMembers()
    {
        var learners = Followers.All.Where(f => Configuration.Find(f.Name) is null);
        foreach (var gone in learners.Where(f => _local.Clock - f.HeardAt > Options.LearnerTimeout).ToList())
        {
            Followers.Remove(gone.Name);
            Retention.RecordAbsence(gone);
        }

        if (Options.ReplaceAfter is not { } timeout || ChangeRefusal is not null)
        {
            return;
        }

        var steps = Followers.All.Select(follower => NextReplacementStep(follower, timeout)).OfType<ClusterConfiguration>();
        if (steps.FirstOrDefault(HasLiveMajority) is { } next)
        {
            Append(next);
        }
    }

    /// <summary>The next configuration for replacing a follower's disk; null if there is nothing to do.</summary>
    private ClusterConfiguration? NextReplacementStep(Progress follower, TimeSpan timeout)
    {
        var voter = Configuration.Find(follower.Name);
        if (follower.LostEntries && voter?.Disk == follower.Disk)
        {
            return Configuration.Without(follower.Name, replacing: true);
        }

        if (!IsCaughtUp(follower))
        {
            return null;
        }

        if (Configuration.Replacing.Contains(follower.Name) && !_local.Configurations.HasNamed(follower.Name, follower.Disk!.Value))
        {
            return WithVoter(follower);
        }

        var isExchanged = voter is not null && voter.Disk != follower.Disk && _local.Clock - follower.DiskSince > timeout;
        return isExchanged ? Configuration.Without(follower.Name, replacing: true) : null;
    }
}
