using System.Reflection;

namespace RestReplicas.Findings;

/// <summary>
/// Nodes and tools of 1.0.2216 and earlier recognize three warnings by their text, and send findings without fields. So these strings must
/// never change, and only this class reads sentences.
/// </summary>
internal static class ReleasedFindings
{
    /// <summary>The whole warning with <see cref="Effects.ChecksLocation"/>.</summary>
    public const string ChecksLocation = "This node has no data, and is checking whether its backup location has any.";

    /// <summary>The beginning of a warning with <see cref="Effects.HoldsBootstrap"/>.</summary>
    public const string HoldsBootstrap = "This node has no data, and starts no empty cluster";

    /// <summary>The end of a warning with <see cref="Effects.PreventsLeading"/>.</summary>
    public const string PreventsLeading = "Until then nobody can become leader (Lease:OnLoss is StepDown).";

    private static readonly List<object?> AllTopics =
        [.. typeof(Topics).GetFields(BindingFlags.Public | BindingFlags.Static).Select(field => field.GetValue(null))];

    /// <summary>Returns the findings of a node of any release, with all their fields.</summary>
    /// <param name="findings">Null for a release that has only warnings.</param>
    public static IEnumerable<Finding> Complete(IEnumerable<Finding>? findings, IEnumerable<string>? warnings)
    {
        findings ??= warnings?.Select(warning => new Finding(Topic: "", CheckStates.Warning, warning)) ?? [];
        return findings.Select(finding => finding.Problem is null ? Complete(finding) : finding);
    }

    private static Finding Complete(Finding finding)
    {
        var end = finding.Detail.IndexOf(". ", StringComparison.Ordinal);
        return finding with
        {
            Check = CheckOf(finding.Topic).Name,
            Problem = end < 0 ? finding.Detail : finding.Detail[..(end + 1)],
            Advice = end < 0 ? null : finding.Detail[(end + 2)..],
            Effect = EffectOf(finding.Detail),
        };
    }

    private static Check CheckOf(string topic) =>
        AllTopics.OfType<Topic>().FirstOrDefault(known => known.Name == topic)?.Check
        ?? AllTopics.OfType<TopicOfEach>().FirstOrDefault(known => topic.StartsWith($"{known.Prefix}-", StringComparison.Ordinal))?.Check
        ?? Check.Nodes;

    private static string? EffectOf(string warning) => warning switch
    {
        ChecksLocation => Effects.ChecksLocation,
        _ when warning.StartsWith(HoldsBootstrap, StringComparison.Ordinal) => Effects.HoldsBootstrap,
        _ when warning.EndsWith(PreventsLeading, StringComparison.Ordinal) => Effects.PreventsLeading,
        _ => null,
    };
}
