namespace RestReplicas.Common.Tracing;

/// <summary>
/// Records when a traced write ended each step of "The life of a write" (PROTOCOL.md). Spans are created from these times when the request
/// ends, so the node's loop only has to read the clock.
/// </summary>
public sealed class WriteTrace
{
    private const string Property = "write";

    private readonly Activity _request;

    /// <summary>The time when each step ended, by the number of the step; the default value if it has not ended.</summary>
    private readonly DateTime[] _ended = new DateTime[8];

    private WriteTrace(Activity request)
    {
        _request = request;
        Ended(1);
    }

    /// <summary>The position of the write in the log; set before the entry is sent to other nodes.</summary>
    public Position Position { get; internal set; }

    internal ActivityContext Request => _request.Context;

    internal bool IsOver { get; private set; }

    /// <summary>
    /// Null if the request is not traced. If a request writes several times, as a patch may, only its last write has spans.
    /// </summary>
    public static WriteTrace? Begin()
    {
        if (Spans.OfRequest is not { } request)
        {
            return null;
        }

        Of(request)?.IsOver = true;
        var write = new WriteTrace(request);
        request.SetCustomProperty(Property, write);
        return write;
    }

    /// <summary>Returns the write of a request; null if it wrote nothing on this node.</summary>
    public static WriteTrace? Of(Activity request) => request.GetCustomProperty(Property) as WriteTrace;

    /// <summary>Records that a step has ended. Only the first call for each step counts.</summary>
    internal void Ended(int step)
    {
        if (_ended[step] == default)
        {
            _ended[step] = DateTime.UtcNow;
        }
    }

    /// <summary>Creates the spans of all steps except step 5, whose spans <see cref="BatchSpans"/> creates.</summary>
    /// <param name="node">The name of this node.</param>
    public void End(string node)
    {
        IsOver = true;
        var saved = _ended[4];
        var committed = _ended[6];
        Add("1 valid", _request.StartTimeUtc, _ended[1]);
        Add("2 queued", _ended[1], _ended[2]);
        Add("3 position", _ended[2], _ended[3]);
        Add($"4 durable on {node}", _ended[3], saved);

        // A majority of other nodes may save the write before this node does. It is applied when it is both committed and saved here.
        Add("6 committed", saved < committed ? saved : committed, committed);
        Add("7 applied", saved < committed ? committed : saved, _ended[7]);
        Add("8 answered", _ended[7], DateTime.UtcNow);
    }

    private void Add(string name, DateTime from, DateTime to)
    {
        if (from != default && to != default)
        {
            using var span = Spans.Source.StartActivity(name, ActivityKind.Internal, Request, startTime: from);
            span?.SetEndTime(to);
        }
    }
}
