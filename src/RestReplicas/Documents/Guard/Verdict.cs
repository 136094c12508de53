namespace RestReplicas.Documents.Guard;

/// <summary>The result of <see cref="RuleRunner"/>. A closed set.</summary>
public abstract record Verdict
{
    public sealed record Passed : Verdict;

    public sealed record Refused(string Parameter, string Detail) : Verdict;

    /// <summary>The time was too short.</summary>
    public sealed record Unfinished(GuardPlace Place) : Verdict;
}
