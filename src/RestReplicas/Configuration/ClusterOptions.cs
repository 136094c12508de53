using System.ComponentModel.DataAnnotations;

namespace RestReplicas.Configuration;

/// <summary>Section <c>Cluster</c>: the same on every node.</summary>
public sealed record ClusterOptions
{
    internal const int MinSecretLength = 16;

    [Required]
    [RegularExpression("[A-Za-z0-9][A-Za-z0-9_.-]{0,63}")]
    public string Name { get; set; } = "restreplicas";

    [MinLength(MinSecretLength)]
    public string? Secret { get; set; }

    public string? SecretFile { get; set; }

    [MinLength(MinSecretLength)]
    public string? PreviousSecret { get; set; }

    public string? PreviousSecretFile { get; set; }

    [Required]
    [MinLength(1)]
    public Dictionary<string, string> Voters { get; set; } = [];

    public Dictionary<string, string> Neighbours { get; set; } = [];

    internal bool HasSecret => !string.IsNullOrEmpty(Secret) || SecretFile is not null;

    internal IReadOnlyList<NodeName> VoterNames =>
        [.. Voters.Keys.Select(name => new NodeName(name)).OrderBy(n => n.Value, StringComparer.Ordinal)];

    [EnumDataType(typeof(DiskReplacement))]
    public DiskReplacement ReplaceDisks { get; set; } = DiskReplacement.Automatic;

    [EnumDataType(typeof(YieldToRelated))]
    public YieldToRelated Yield { get; set; } = YieldToRelated.Automatic;

    public bool Found { get; set; }

    /// <summary>The newest level that this node offers. Tests lower it, to see how a cluster behaves before its upgrade is ended.</summary>
    internal int MaxLevel { get; set; } = OfferedLevel.Value;

    /// <summary>The lowest level at which this node serves. Tests lower it, to have an upgrade that can be finished.</summary>
    internal int MinLevel { get; set; } = ClusterLevel.OldestServed;
}

/// <summary>How a leader handles a voter that returns with another disk.</summary>
public enum DiskReplacement
{
    /// <summary>
    /// The leader replaces the disk when the new one has caught up and the old one was silent for
    /// <see cref="ReplicationOptions.ReplaceAfter"/>.
    /// </summary>
    Automatic,

    /// <summary>The operator replaces the disk, by calling <c>DELETE</c> and <c>PUT /cluster/voters/{name}</c>.</summary>
    Manual,
}

/// <summary>
/// How a node handles a related cluster: a restored copy of the node's cluster, or the original that the node's cluster was restored from.
/// </summary>
public enum YieldToRelated
{
    /// <summary>One of the two clusters accepts no writes, and its warnings say what to do.</summary>
    Automatic,

    /// <summary>Both clusters continue, and neither sees the other's writes.</summary>
    Never,
}
