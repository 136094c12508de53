namespace RestReplicas.Replication;

/// <summary>The result of a change of the voters or the level. A closed set.</summary>
public abstract record ConfigurationResult
{
    public sealed record Done(Position Position, ClusterConfiguration Configuration) : ConfigurationResult;

    /// <summary>Nothing was started.</summary>
    /// <param name="IsNoVoter">See <see cref="ConfigurationRefused.IsNoVoter"/>.</param>
    public sealed record Refused(string Why, bool IsNoVoter) : ConfigurationResult;

    /// <summary>The change is in the log, but was not committed in time.</summary>
    public sealed record Unknown(Position Position) : ConfigurationResult;
}
