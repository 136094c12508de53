namespace RestReplicas.Storage.Checkpoints;

/// <summary>
/// Closes the <see cref="ReaderGate"/> once queries are in a checkpoint's way, and opens it when the checkpoint ends. A snapshot or a
/// backup reads without the gate, for minutes. While only such a reader is in the way, the gate is open.
/// </summary>
internal sealed class QueryDrain(ReaderGate gate)
{
    private bool _wasEmpty;
    private bool _isBlockedByCopy;

    /// <summary>Whether the gate is closed.</summary>
    public bool IsActive { get; private set; }

    /// <summary>Closes the gate for the last round, and returns whether no query is inside.</summary>
    public bool TryEmpty()
    {
        IsActive = true;
        return gate.Close(copying: TimeSpan.Zero);
    }

    /// <inheritdoc cref="ReaderGate.Close"/>
    public void Expect(TimeSpan copying)
    {
        if (IsActive)
        {
            gate.Close(copying);
        }
    }

    public void BeginRound() => _wasEmpty = IsActive && gate.IsEmpty;

    /// <param name="isBlocked">See <see cref="RunningCheckpoint.IsBlocked"/>.</param>
    public void EndRound(bool isBlocked)
    {
        _isBlockedByCopy = isBlocked && (_isBlockedByCopy || (_wasEmpty && gate.IsEmpty));
        if (_isBlockedByCopy)
        {
            Open();
        }
        else
        {
            IsActive |= isBlocked;
        }
    }

    public void End()
    {
        _isBlockedByCopy = false;
        Open();
    }

    private void Open()
    {
        IsActive = false;
        gate.Open();
    }
}
