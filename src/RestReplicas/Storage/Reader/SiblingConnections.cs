namespace RestReplicas.Storage.Reader;

/// <summary>
/// Connections that read the same documents as a query's own, for its helpers. They are opened at the first need, and only if nothing has
/// been applied since the query began. SQLite's snapshots would work later, too, but opening one takes the lock of checkpoints.
/// </summary>
internal sealed class SiblingConnections(ReadConnectionPool pool, ReadConnection own, Position applied) : IDisposable
{
    private readonly List<ReadConnection> _taken = [];
    private readonly List<SqliteConnection> _sameState = [];

    public IReadOnlyList<SqliteConnection> Open(int count)
    {
        while (_taken.Count < count && _sameState.Count == _taken.Count && pool.TryTake() is { } sibling)
        {
            _taken.Add(sibling);
            if (sibling.Begin() == applied && sibling.File == own.File)
            {
                _sameState.Add(sibling.Connection);
            }
        }

        return _sameState;
    }

    public void Dispose() => _taken.ForEach(sibling => pool.Return(sibling, isUsable: sibling.TryEnd()));
}
