namespace RestReplicas.Protocol;

/// <summary>
/// The configurations in the log, oldest first. The last one is in force, even before it is committed. If its entry is removed,
/// the previous one is in force again.
/// </summary>
internal sealed class LoggedConfigurations(IEnumerable<(long Index, ClusterConfiguration Configuration)> configurations)
{
    private readonly List<(long Index, ClusterConfiguration Configuration)> _history = [.. configurations];

    /// <summary>Null if the log has no configuration: the cluster is not bootstrapped, or this node is new.</summary>
    public ClusterConfiguration? InForce => _history.Count == 0 ? null : _history[^1].Configuration;

    /// <summary>The index of the configuration in force; 0 if there is none.</summary>
    public long LastIndex => _history.Count == 0 ? 0 : _history[^1].Index;

    /// <summary>The cluster's level after the entry at this index.</summary>
    public int LevelAt(long index) => _history.FindLast(c => c.Index <= index).Configuration?.Level ?? ClusterLevel.First;

    public void Append(long index, ClusterConfiguration configuration) => _history.Add((index, configuration));

    /// <summary>Removes the configurations that are no longer in force at this index.</summary>
    public void Trim(long through) => _history.RemoveRange(0, Math.Max(0, _history.FindLastIndex(c => c.Index <= through)));

    public void RemoveFrom(long index) => _history.RemoveAll(c => c.Index >= index);

    /// <summary>Whether this disk was ever a voter, as far as the retained log shows.</summary>
    public bool HasNamed(NodeName name, DiskId disk) => _history.Exists(c => c.Configuration.Names(name, disk));

    /// <summary>
    /// Whether this disk is a voter, or was one before a change that this node does not know to be committed. Until such a change is
    /// committed, the removed voter's log may be the only one that can win an election (dissertation §4.2.2).
    /// </summary>
    public bool MayVote(NodeName name, DiskId disk, long commit) =>
        _history.Skip(_history.FindLastIndex(c => c.Index <= commit)).Any(c => c.Configuration.Names(name, disk));

    /// <summary>Whether a committed configuration has removed this disk so that another one can replace it.</summary>
    public bool Replaces(NodeName name, DiskId disk, long commit)
    {
        var last = _history.FindLastIndex(c => c.Index <= commit);
        return last >= 0
            && _history[last].Configuration.Replacing.Contains(name)
            && _history.Take(last).Any(c => c.Configuration.Names(name, disk));
    }

    /// <summary>Whether a committed configuration that the candidate's log lacks has removed its disk (PROTOCOL.md, Members).</summary>
    public bool HasRemoved(Header candidate, long candidateLast, long commit)
    {
        var committed = _history.FindLast(c => c.Index <= commit);
        return committed.Configuration is { } configuration
            && committed.Index > candidateLast
            && !configuration.Names(candidate.From, candidate.Disk);
    }
}
