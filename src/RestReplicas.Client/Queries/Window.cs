namespace RestReplicas.Client.Queries;

/// <summary>The part of a query's matches that <c>Skip</c> and <c>Take</c> leave. As in LINQ, a negative count is 0.</summary>
/// <param name="Length">Null for all matches after the offset.</param>
internal readonly record struct Window(long Offset, long? Length)
{
    public Window Skip(long count)
    {
        var skipped = AtMostLength(count);
        return new(Offset + skipped, Length - skipped);
    }

    public Window Take(long count) => this with { Length = AtMostLength(count) };

    /// <summary>Returns how many of the query's matches are in the window.</summary>
    public long CountOf(long matches) => AtMostLength(matches - Offset);

    private long AtMostLength(long count) => Math.Clamp(count, 0, Length ?? long.MaxValue);
}
