namespace RestReplicas.Findings;

public enum Severity
{
    /// <summary>The check needs some more seconds.</summary>
    Pending,

    /// <summary>The check could not tell.</summary>
    Unknown,

    /// <summary>A risk that may be intended.</summary>
    Note,

    Warning,

    /// <summary>A warning that writes have stopped, or that data is lost.</summary>
    Critical,
}

/// <summary>A problem that a monitor has found. Under a <see cref="Topic"/>, it is a <see cref="Finding"/>.</summary>
/// <param name="Problem">
/// The fault, in one sentence, which may quote an error. It has no measured values, because each change is logged.
/// </param>
/// <param name="Advice">The consequences, and what to do.</param>
public sealed record Diagnostic(string Problem, string? Advice = null, Severity Severity = Severity.Warning)
{
    /// <summary>The commands that the advice names, for copying.</summary>
    public IReadOnlyList<string>? Commands { get; init; }

    /// <inheritdoc cref="Finding.Effect"/>
    public string? Effect { get; init; }

    /// <inheritdoc cref="Finding.About"/>
    public string? About { get; init; }

    public string Detail => Advice is null ? Problem : $"{Problem} {Advice}";

    /// <summary>Joins those of one topic; null if there are none. The first is the problem, and the others follow its advice.</summary>
    public static Diagnostic? Join(IReadOnlyList<Diagnostic> diagnostics) => diagnostics switch
    {
        [] => null,
        [var only] => only,
        [var first, ..] => first with
        {
            Advice = string.Join(' ', diagnostics.Skip(1).Select(other => other.Detail).Prepend(first.Advice).OfType<string>()),
            Commands = [.. diagnostics.SelectMany(each => each.Commands ?? [])],
        },
    };

    public Finding Under(Topic topic) => new(topic.Name, CheckStates.Of(Severity), Detail)
    {
        Check = topic.Check.Name,
        Critical = Severity == Severity.Critical ? true : null,
        Problem = Problem,
        Advice = Advice,
        Commands = Commands,
        Effect = Effect,
        About = About,
    };
}
