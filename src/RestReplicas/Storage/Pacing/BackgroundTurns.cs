namespace RestReplicas.Storage.Pacing;

/// <summary>
/// Lets one kind of background work yield the write connection to clients' writes. After a step, the work pauses for as long as clients'
/// writes have had the connection since the step before. So it runs at full speed on an idle node, and keeps a quarter of the time on a
/// saturated one.
/// </summary>
internal sealed class BackgroundTurns
{
    private const int MaxPausePerWork = 3;

    private TimeSpan _clientTime;

    /// <summary>The time of the next step.</summary>
    public TimeSpan DueAt { get; private set; }

    public void RecordClients(TimeSpan took) => _clientTime += took;

    public void RecordStep(TimeSpan took, TimeSpan now)
    {
        var longest = took * MaxPausePerWork;
        DueAt = now + (_clientTime < longest ? _clientTime : longest);
        _clientTime = TimeSpan.Zero;
    }
}
