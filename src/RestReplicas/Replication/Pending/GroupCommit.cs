namespace RestReplicas.Replication.Pending;

/// <summary>
/// Decides when queued writes are proposed. The cost of a proposal (wake-ups and syncs on several nodes) hardly depends on its number of
/// writes, so only one proposal is in progress at a time. When a proposal is applied, its clients are likely to write again soon. So the
/// next proposal waits until nearly as many writes are queued as there were clients, but no longer than the last proposal took. A single
/// client never waits.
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
        if (_last is null)
        {
            _size = writes;
            _startedAt = now;
        }
        else
        {
            _size += writes;
        }

        _last = first with { Index = first.Index + writes - 1 };
        _hasMore = more;
    }

    /// <summary>Ends the proposal when it is applied or the term has changed, then awaits more writes. Called in every iteration.</summary>
    public void Review(Term term, long applied, int queued, TimeSpan now)
    {
        if (_last is { } last && (applied >= last.Index || term != last.Term))
        {
            var duration = now - _startedAt;
            var clients = _size + queued;
            _last = null;
            _expected = ((clients * 19) + 19) / 20; // 95 %, rounded up
            _waitsUntil = now + (duration < longest ? duration : longest);
        }
    }

    /// <summary>
    /// The time at which this many queued writes are proposed if no more arrive. Null until <see cref="Review"/> has ended the proposal in
    /// progress.
    /// </summary>
    public TimeSpan? DueAt(int queued)
    {
        if (_hasMore)
        {
            return TimeSpan.Zero;
        }

        if (_last is not null)
        {
            return null;
        }

        return queued >= _expected ? TimeSpan.Zero : _waitsUntil;
    }

    /// <summary>The end of the wait for more writes. Null if there is no wait, or if a proposal is in progress.</summary>
    public TimeSpan? WaitsUntil(TimeSpan now) => !_hasMore && _last is null && _expected > 1 && now < _waitsUntil ? _waitsUntil : null;

    /// <summary>The number of pending writes at which an iteration is needed before <see cref="WaitsUntil"/>.</summary>
    /// <param name="open">The number of writes that are in the log and not completed. They count as pending.</param>
    public int MinPendingToWake(int open, TimeSpan now)
    {
        if (!_hasMore && _last is not null)
        {
            return int.MaxValue;
        }

        return WaitsUntil(now) is null ? 0 : open + _expected;
    }
}
