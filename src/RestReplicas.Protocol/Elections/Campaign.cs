namespace RestReplicas.Protocol;

internal enum CampaignStage
{
    /// <summary>Waiting for pre-votes.</summary>
    PreVote,

    /// <summary>Waiting until another node's lease is replaced. A majority has granted its pre-votes.</summary>
    Replace,

    /// <summary>Waiting until the candidate's own vote is on disk.</summary>
    SaveVote,

    /// <summary>Waiting for votes.</summary>
    Vote,
}

/// <summary>
/// One attempt to become leader. A vote counts only if the configuration contains the voter's disk. Without a configuration, the
/// candidate bootstraps the cluster: that takes the votes of all voters, each with an empty disk.
/// </summary>
internal sealed class Campaign(ClusterConfiguration? configuration, IReadOnlyList<NodeName> voters)
{
    private readonly Dictionary<NodeName, Ballot> _granted = [];
    private readonly Dictionary<NodeName, (VoteRefusal? Refusal, TimeSpan Silence)> _refused = [];
    private readonly Dictionary<long, NodeName> _outstanding = [];

    public ClusterConfiguration? Configuration => configuration;

    public IReadOnlyList<NodeName> Voters => voters;

    /// <summary>The token of another node's lease that this campaign has to replace; null if there is none.</summary>
    public string? LeaseToReplace { get; init; }

    /// <summary>The leader ordered this campaign, so voters accept it although they have a leader.</summary>
    public bool Ordered { get; init; }

    /// <summary>The time when the campaign ends if it has not won.</summary>
    public required TimeSpan Until { get; init; }

    /// <summary>The time when the voters that have not answered are asked again.</summary>
    public TimeSpan AskAgainAt { get; set; }

    /// <summary>The voters that have not answered yet. Their answers to earlier requests of this stage still count.</summary>
    public IEnumerable<NodeName> Silent => voters.Where(IsAwaited);

    public CampaignStage Stage { get; set; }

    public IReadOnlyDictionary<NodeName, Ballot> Granted => _granted;

    public bool IsWon => _granted.Count >= Needed;

    public bool IsLost => voters.Count - _refused.Count < Needed;

    public TimeSpan LongestSilence => _refused.Values.Select(r => r.Silence).DefaultIfEmpty().Max();

    private int Needed => configuration?.Majority ?? voters.Count;

    public void StartStage(CampaignStage stage)
    {
        Stage = stage;
        _granted.Clear();
        _refused.Clear();
        _outstanding.Clear();
    }

    public void AddRequest(long sequence, NodeName voter) => _outstanding.Add(sequence, voter);

    /// <summary>Returns false if the reply is a duplicate, or belongs to an earlier stage or campaign.</summary>
    public bool CompleteRequest(long sequence) => _outstanding.Remove(sequence);

    public bool HasAnswer(NodeName voter) => _granted.ContainsKey(voter) || _refused.ContainsKey(voter);

    /// <summary>Whether a request to the voter has neither been answered nor failed.</summary>
    public bool IsAwaited(NodeName voter) => !HasAnswer(voter) && _outstanding.ContainsValue(voter);

    public bool HasRefusal(VoteRefusal refusal) => _refused.Values.Any(r => r.Refusal == refusal);

    /// <summary>Counts a granted vote. If the disk is not a voter's, the vote counts as a refusal.</summary>
    public void Grant(NodeName voter, DiskId disk, long wall, bool emptyDisk, int reads)
    {
        // Two empty disks with the same id are copies of one data directory, so they count as one voter.
        if (configuration?.Names(voter, disk) ?? (emptyDisk && _granted.All(g => g.Key == voter || g.Value.Disk != disk)))
        {
            _granted[voter] = new(disk, wall, reads);
        }
        else
        {
            Refuse(voter, refusal: null, silence: default);
        }
    }

    /// <param name="refusal">Null if there was no reply, or one that does not count.</param>
    /// <param name="silence">How long the voter may still refuse because it has a leader.</param>
    public void Refuse(NodeName voter, VoteRefusal? refusal, TimeSpan silence) => _refused[voter] = (refusal, silence);

    public override string ToString()
    {
        if (Stage == CampaignStage.Replace)
        {
            return "another took the lease first, or Redis did not answer";
        }

        if (Stage == CampaignStage.SaveVote)
        {
            return "this node's disk did not save its own vote in time";
        }

        var refusals = _refused.Select(r => $"{r.Key}: {Reason(r.Value.Refusal)}");
        return $"{(configuration is null ? "bootstrap" : Stage == CampaignStage.Vote ? "vote" : "pre-vote")} got "
            + $"{_granted.Count} of {Needed}; {string.Join(", ", refusals.DefaultIfEmpty("no answer in time"))}";
    }

    private static string Reason(VoteRefusal? refusal) => refusal switch
    {
        VoteRefusal.HeardLeader => "hears a leader",
        VoteRefusal.LogBehind => "has a newer log",
        VoteRefusal.AlreadyVoted => "voted for another",
        VoteRefusal.NotEmpty => "has data of a cluster",
        VoteRefusal.OtherVoters => "was configured with other voters (Cluster:Voters)",
        _ => "no answer that counts",
    };
}

/// <summary>A granted vote: the voter's disk, its wall clock in Unix milliseconds, and the newest level that the voter can read.</summary>
internal readonly record struct Ballot(DiskId Disk, long Wall, int MaxLevel);
