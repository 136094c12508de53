namespace RestReplicas.Replication.Status;

/// <summary>
/// Notes the learners that a leader has dropped because they were silent. Nothing else records that a learner should exist, and one that is
/// cut off goes on serving old data. The notes are only in memory, and end with the leadership.
/// </summary>
internal sealed class AbsentLearners(NodeWarnings warnings)
{
    public static readonly TimeSpan Lifetime = TimeSpan.FromDays(1);

    /// <summary>A node that is stopped so soon after losing its vote was removed on purpose.</summary>
    private static readonly TimeSpan RemovalTime = TimeSpan.FromMinutes(10);

    /// <summary>Each container of a pool can have a new name, so the number of notes is limited.</summary>
    private const int MaxNotes = 32;

    private readonly Dictionary<NodeName, TimeSpan> _votedAt = [];
    private readonly Dictionary<NodeName, TimeSpan> _absentSince = [];
    private HashSet<NodeName> _learners = [];

    /// <param name="followers">The nodes to which the leader sends its log, with or without a vote.</param>
    public void Update(bool leads, HashSet<NodeName> voters, HashSet<NodeName> followers, TimeSpan now)
    {
        foreach (var name in _votedAt.Keys.Union(voters).ToList())
        {
            RememberVote(name, voters.Contains(name), now);
        }

        foreach (var name in _absentSince.Keys.Where(name => !leads || followers.Contains(name) || HasExpired(name, now)).ToList())
        {
            _absentSince.Remove(name);
            warnings.Set(Topics.Learner.For(name.Value), null);
        }

        var dropped = leads ? _learners.Except(followers).Except(_votedAt.Keys) : [];
        foreach (var name in dropped.Take(MaxNotes - _absentSince.Count))
        {
            _absentSince[name] = now;
            warnings.Set(Topics.Learner.For(name.Value), Describe(name));
        }

        _learners = leads ? [.. followers.Except(voters)] : [];
    }

    private static Diagnostic Describe(NodeName name) => new(
        $"The learner {name} no longer answers the leader.",
        "If it still runs, it serves data that gets older: check its network and its Cluster:Secret. If you have removed it, ignore this "
        + "note, which ends after a day, or when another node leads.",
        Severity.Note)
    {
        About = name.Value,
    };

    private bool HasExpired(NodeName name, TimeSpan now) => now - _absentSince[name] >= Lifetime;

    private void RememberVote(NodeName name, bool votes, TimeSpan now)
    {
        if (votes)
        {
            _votedAt[name] = now;
        }
        else if (now - _votedAt[name] >= RemovalTime)
        {
            _votedAt.Remove(name);
        }
    }
}
