namespace RestReplicas.Storage.State;

/// <summary>
/// Whether the state of an open database was found to be damaged. The state is then no longer changed. Any thread can use this.
/// </summary>
/// <param name="report">Called with the first damage that is found.</param>
internal sealed class DamageLatch(Action<StateDamaged> report)
{
    private bool _isDamaged;

    public bool IsDamaged => Volatile.Read(ref _isDamaged);

    public void Report(StateDamaged damage)
    {
        if (!Interlocked.Exchange(ref _isDamaged, true))
        {
            report(damage);
        }
    }
}
