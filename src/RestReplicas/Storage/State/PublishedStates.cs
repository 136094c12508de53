using RestReplicas.Storage.Revocations;

namespace RestReplicas.Storage.State;

/// <summary>
/// Gives each reader the <see cref="CommittedState"/> that belongs to its snapshot of the file. A state is announced before its transaction
/// commits, so a reader that sees a position also finds its state. One thread announces and publishes, and any thread reads.
/// </summary>
/// <param name="cacheBytes">The maximum size of cached documents (<see cref="StorageOptions.CacheBytes"/>).</param>
internal sealed class PublishedStates(RevokedKeys revokedKeys, long cacheBytes)
{
    /// <summary>
    /// The number of states kept in memory. A reader needs an older state only if it was preempted just after its snapshot began.
    /// </summary>
    private const int Kept = 256;

    private readonly CommittedState?[] _recent = new CommittedState[Kept];
    private volatile CommittedState _current = CommittedState.Empty;
    private volatile CommittedState _newest = CommittedState.Empty;
    private volatile int _newestSlot;

    public DocumentCache Cache { get; } = new(cacheBytes);

    /// <summary>The last state that was committed. It includes all entries that were reported as applied.</summary>
    public CommittedState Current => _current;

    /// <summary>The state that is being committed, or else <see cref="Current"/>. No reader sees a later one.</summary>
    public CommittedState Newest => _newest;

    /// <summary>Returns the state at a position; null if it is not in memory. The reader must then read it from its snapshot.</summary>
    public CommittedState? Find(Position position)
    {
        var newestSlot = _newestSlot;
        for (var age = 0; age < Kept; age++)
        {
            if (_recent[(newestSlot + Kept - age) % Kept] is { } state && state.Position == position)
            {
                return state;
            }
        }

        return null;
    }

    /// <summary>Announces a state, and puts its revocations in force. Must be called before readers can see the state.</summary>
    /// <param name="changed">The documents that differ from <see cref="Current"/>.</param>
    public void Announce(CommittedState state, IEnumerable<(string Collection, string Id)> changed)
    {
        Cache.Change(changed);
        Add(state);
    }

    /// <summary>Publishes the state that the file has: after it was opened, after a commit, and after a rollback.</summary>
    public void Publish(CommittedState state)
    {
        if (!ReferenceEquals(state, _newest))
        {
            Add(state);
        }

        _current = state;
        Cache.Publish(state);
    }

    /// <summary>Forgets all states, because the new disk may join another cluster, which uses the same positions.</summary>
    public void Clear()
    {
        Array.Clear(_recent);
        _current = CommittedState.Empty;
        _newest = CommittedState.Empty;
    }

    private void Add(CommittedState state)
    {
        revokedKeys.SetStored(state.Revocations);
        var slot = (_newestSlot + 1) % Kept;
        _recent[slot] = state;
        _newestSlot = slot;
        _newest = state;
    }
}
