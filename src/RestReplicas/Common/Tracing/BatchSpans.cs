namespace RestReplicas.Common.Tracing;

/// <summary>
/// The spans for step 5 of traced writes, a batch to a follower. Each write has one span on the leader and one on the follower.
/// </summary>
public sealed class BatchSpans : IDisposable
{
    /// <summary>The leader's spans, each in the format of <c>traceparent</c>. Nodes that send no traces ignore the header.</summary>
    public const string Header = "Replica-Traces";

    private readonly List<Activity> _spans;

    private BatchSpans(IEnumerable<ActivityContext> parents, string name, ActivityKind kind) =>
        _spans = [.. parents.Select(parent => Spans.Source.StartActivity(name, kind, parent)).OfType<Activity>()];

    /// <summary>The header's value.</summary>
    public string Names => string.Join(',', _spans.Select(span => span.Id));

    /// <summary>Returns null if the batch has no traced write.</summary>
    public static BatchSpans? Send(TracedWrites writes, AppendRequest batch, NodeName to)
    {
        var parents = writes.In(batch).Select(write => write.Request).ToList();
        return parents.Count > 0 ? new(parents, $"5 sent to {to}", ActivityKind.Client) : null;
    }

    /// <summary>Returns null if the leader traces no write of the batch, or this node sends no traces.</summary>
    /// <param name="names">The leader's <see cref="Names"/>.</param>
    public static BatchSpans? Receive(string? names, NodeName self)
    {
        if (!Spans.Source.HasListeners() || string.IsNullOrEmpty(names))
        {
            return null;
        }

        var parents = names.Split(',').Take(TracedWrites.Max).Select(Parse).Where(parent => parent != default);
        return new(parents, $"5 durable on {self}", ActivityKind.Server);
    }

    public void Dispose() => _spans.ForEach(span => span.Dispose());

    private static ActivityContext Parse(string name) =>
        ActivityContext.TryParse(name, null, isRemote: true, out var parent) ? parent : default;
}
