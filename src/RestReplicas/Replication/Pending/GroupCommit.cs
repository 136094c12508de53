namespace RestReplicas.Replication.Pending;

/// <summary>
/// Decides when queued writes are proposed. The cost of a proposal (wake-ups and syncs on several nodes) hardly depends on its number of writes, so
/// only one is in progress at a time. When it is applied, its clients are likely to write again soon. So the next proposal waits until nearly as many
/// writes are queued as there were clients, but no longer than the last one took. A single client never waits.
/// </summary>
/// <param name="longest">The maximum wait.</param>
internal sealed class GroupCommit(TimeSpan longest)
{
    private Position? _last;
    private TimeSpan _startedAt;
    private int _size;
    private int _expected;
    private TimeSpan _waitsUntil;
    private bool _hasMore;

    /// <param name="more">Whether some queued writes did not fit into the batch. They are proposed immediately after it.</param>
    public void Proposed(Position first, int writes, bool more, TimeSpan now)
    {
        (_size, _startedAt) = _last is null ? (writes, now) : (_size + writes, _startedAt);
        (_last, _hasMore) = (first with { Index = first.Index + writes - 1 }, more);
    }

    /// <summary>Ends the proposal when it is applied or the term has changed, then awaits more writes. Called in every iteration.</summary>
    public void Review(Term term, long applied, int queued, TimeSpan now)
    {
        if (_last is { } last && (applied >= last.Index || term != last.Term))
        {
            var wait = now - _startedAt;
            (_last, _expected, _waitsUntil) = (null, (((_size + queued) * 19) + 19) / 20, now + (wait < longest ? wait : longest));
        }
    }

    /// <summary>
    /// The time at which this many queued writes are proposed if no more arrive. Null until <see cref="Review"/> has ended the proposal in progress.
    /// </summary>
    public TimeSpan? DueAt(int queued) =>
        _hasMore ? TimeSpan.Zero
        : _last is not null ? null
        : queued >= _expected ? TimeSpan.Zero
        : _waitsUntil;

    /// <summary>The end of the wait for more writes. Null if there is no wait, or if a proposal is in progress.</summary>
    public TimeSpan? WaitsUntil(TimeSpan now) => !_hasMore && _last is null && _expected > 1 && now < _waitsUntil ? _waitsUntil : null;

    /// <summary>The number of pending writes at which an iteration is needed before <see cref="WaitsUntil"/>.</summary>
    /// <param name="open">The number of writes that are in the log and not completed. They count as pending.</param>
    public int MinPendingToWake(int open, TimeSpan now) =>
        !_hasMore && _last is not null ? int.MaxValue
        : WaitsUntil(now) is null ? 0
        : open + _expected;
}
