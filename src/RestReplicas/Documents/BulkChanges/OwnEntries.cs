namespace RestReplicas.Documents.BulkChanges;

/// <summary>
/// Tells a job that writes in steps whether anybody else is writing. If not, the job need not leave the disk any idle time.
/// </summary>
internal sealed class OwnEntries
{
    private const int EntriesToBeAlone = 4;

    private long _lastIndex;
    private long _consecutive;

    /// <summary>Whether the job's last few entries have followed each other in the log.</summary>
    public bool IsAlone => _consecutive >= EntriesToBeAlone;

    public void Reset() => _consecutive = 0;

    public void Record(Position applied)
    {
        _consecutive = applied.Index == _lastIndex + 1 ? _consecutive + 1 : 0;
        _lastIndex = applied.Index;
    }
}
