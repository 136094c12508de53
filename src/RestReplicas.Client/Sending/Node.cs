namespace RestReplicas.Client.Sending;

/// <param name="address">Without a slash at the end.</param>
internal sealed class Node(string address)
{
    private long _backAt;
    private volatile Position? _position;

    public string Address => address;

    public Uri Uri => field ??= new(address);

    /// <summary>How long the node is still avoided after a failure; zero if it is not avoided.</summary>
    public TimeSpan Backoff => TimeSpan.FromMilliseconds(Math.Max(0, Volatile.Read(ref _backAt) - Environment.TickCount64));

    /// <summary>The position of the state in its last response.</summary>
    public Position? Position => _position;

    public Position? RecordPosition(string? position)
    {
        if (position is null || position == _position?.Text)
        {
            return _position;
        }

        var parsed = Position.Parse(position);
        _position = parsed;
        return parsed;
    }

    public void BackOff(TimeSpan time) => Volatile.Write(ref _backAt, Environment.TickCount64 + (long)time.TotalMilliseconds);

    public override string ToString() => address;
}
