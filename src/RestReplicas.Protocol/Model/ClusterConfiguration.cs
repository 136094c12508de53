namespace RestReplicas.Protocol;

/// <summary>A node that votes, with one particular disk. Votes from another disk under the same name do not count.</summary>
public sealed record Voter(NodeName Name, DiskId Disk);

/// <summary>
/// The cluster id and the voters: the payload of a <c>configuration</c> entry, in force as soon as it is appended
/// (dissertation §4.1). The node that bootstraps the cluster writes the first one, with the disk ids from the votes.
/// </summary>
/// <param name="Replacing">
/// Voters whose lost disk was removed, and whose new disk is still to be added. They are listed here so that a later leader
/// completes the replacement (PROTOCOL.md, Members).
/// </param>
public sealed record ClusterConfiguration(ClusterId Cluster, IReadOnlyList<Voter> Voters, IReadOnlyList<NodeName> Replacing)
{
    public ClusterConfiguration(ClusterId cluster, IReadOnlyList<Voter> voters)
        : this(cluster, voters, [])
    {
    }

    /// <summary>The cluster's level from this entry on (<see cref="ClusterLevel"/>). It never falls along a log.</summary>
    public int Level { get; init; } = ClusterLevel.First;

    public int Majority => (Voters.Count / 2) + 1;

    public bool Names(NodeName name, DiskId disk) => Find(name)?.Disk == disk;

    public Voter? Find(NodeName name)
    {
        for (var i = 0; i < Voters.Count; i++)
        {
            if (Voters[i].Name == name)
            {
                return Voters[i];
            }
        }

        return null;
    }

    /// <summary>Adds a voter, or replaces the disk of the voter with that name.</summary>
    public ClusterConfiguration With(Voter voter)
    {
        Ensure.That(Voters.All(v => v.Name == voter.Name || v.Disk != voter.Disk), "a disk has one vote");
        return this with
        {
            Voters = [.. Voters.Where(v => v.Name != voter.Name), voter],
            Replacing = [.. Replacing.Where(n => n != voter.Name)],
        };
    }

    public ClusterConfiguration Without(NodeName name, bool replacing = false) => this with
    {
        Voters = [.. Voters.Where(v => v.Name != name)],
        Replacing = replacing ? [.. Replacing, name] : [.. Replacing.Where(n => n != name)],
    };

    /// <summary>The highest value that a majority of the voters has reached. Example: 7, 9, 4 → 7.</summary>
    public T ReachedByMajority<T>(Func<Voter, T> reached)
        where T : IComparable<T>
    {
        var values = new T[Voters.Count];
        for (var i = 0; i < values.Length; i++)
        {
            values[i] = reached(Voters[i]);
        }

        Array.Sort(values);
        return values[^Majority];
    }

    /// <summary>Encodes as JSON, so that people can read it in the log.</summary>
    public ReadOnlyMemory<byte> Encode() =>
        JsonSerializer.SerializeToUtf8Bytes(new Wire(
            Level,
            Cluster.Value,
            [.. Voters.Select(v => new WireVoter(v.Name.Value, v.Disk.Value))],
            [.. Replacing.Select(n => n.Value)]));

    /// <summary>Decodes the payload of a <c>configuration</c> entry.</summary>
    /// <param name="reads">The newest level that the caller can read.</param>
    /// <exception cref="InvariantBrokenException">The level is newer. Skipping the entry would be unsafe.</exception>
    public static ClusterConfiguration Decode(ReadOnlySpan<byte> payload, int reads = ClusterLevel.Newest)
    {
        var wire = JsonSerializer.Deserialize<Wire>(payload)!;
        Ensure.That(wire.Format >= ClusterLevel.First && wire.Format <= reads, $"the cluster is at level {wire.Format}, and this release reads levels up to {reads}");
        return new(
            new(wire.Cluster),
            [.. wire.Voters.Select(v => new Voter(new(v.Name), new(v.Disk)))],
            [.. (wire.Replacing ?? []).Select(n => new NodeName(n))])
        {
            Level = wire.Format,
        };
    }

    /// <param name="Format">The level. If it is not 1, the first release stops before it saves the entry.</param>
    private sealed record Wire(int Format, Guid Cluster, WireVoter[] Voters, string[]? Replacing);

    private sealed record WireVoter(string Name, Guid Disk);
}
