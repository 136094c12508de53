namespace RestReplicas.Client.Sending;

/// <summary>Records the failed attempts of a request, and decides when to try again and whether a write may have been applied.</summary>
internal sealed class Failures(Request request)
{
    /// <summary>After this many 500 responses the call fails: the request itself may cause them.</summary>
    private const int MaxInternalErrors = 3;

    /// <summary>The number of reasons in an exception: several for each node of a large cluster.</summary>
    private const int MaxReasons = 20;

    /// <summary>How long to avoid a node after an error: about the duration of a failover.</summary>
    private static readonly TimeSpan ShortBackoff = TimeSpan.FromMilliseconds(100);

    /// <summary>The maximum pause grows by this step with each failure after the first, up to 23 steps.</summary>
    private static readonly TimeSpan PauseStep = TimeSpan.FromMilliseconds(20);

    /// <summary>The newest reason for each node and kind of failure. The last attempt says little: it often meets a dead node.</summary>
    private readonly List<(Node Node, string Kind, string Reason)> _reasons = [];

    private int _count;
    private int _internalErrors;
    private bool _mayHaveHappened;
    private string? _position;
    private string? _requestName;
    private string? _problem;
    private Exception? _error;

    /// <summary>How long to avoid the node that failed last.</summary>
    public TimeSpan Backoff { get; private set; }

    /// <summary>Why the last attempt has failed.</summary>
    public string Reason { get; private set; } = "";

    public bool AreFinal => _internalErrors >= MaxInternalErrors;

    /// <param name="wasSent">Whether the node may have received any part of the request.</param>
    /// <param name="silence">How long to avoid a node that does not answer.</param>
    public void Add(Node node, Exception error, bool wasSent, TimeSpan silence)
    {
        var wasSilent = error is OperationCanceledException;
        Backoff = wasSilent ? silence : ShortBackoff;
        _count++;
        _error = error;
        _mayHaveHappened |= wasSent;
        if (wasSilent)
        {
            Record(node, "silent", "did not answer in time");
        }
        else
        {
            Record(node, "unreachable", $"closed the connection or cannot be reached ({error.GetBaseException().Message})");
        }
    }

    /// <summary>Adds a response after which another attempt may succeed.</summary>
    public void Add(Node node, Response answer)
    {
        _count++;
        if (answer.IsRedirect)
        {
            Backoff = TimeSpan.Zero;
            Record(node, "redirect", $"says that the leader is at {AuthorityOf(answer.Location)}, which does not answer");
            return;
        }

        Backoff = answer.RetryAfter ?? ShortBackoff;
        if (answer.Status == HttpStatusCode.InternalServerError)
        {
            _internalErrors++;
        }

        var problem = answer.ReadProblem();
        var isLostByProxy = problem.Outcome is null && answer.Status is HttpStatusCode.BadGateway or HttpStatusCode.GatewayTimeout;
        if (request.IsWrite && (problem.Outcome == "unknown" || isLostByProxy))
        {
            _mayHaveHappened = true;
            _position = problem.Position ?? _position;
            _requestName = answer.RequestName ?? _requestName;
        }

        var detail = problem.Detail ?? "the response is not from a node of RestReplicas, but perhaps from a proxy in front of one";
        var status = $"{(int)answer.Status} {problem.Type}".TrimEnd();
        _problem = problem.Type ?? _problem;
        Record(node, status, $"answers {status}: {detail}");
    }

    /// <summary>
    /// Waits before the next attempt: longer after each failure, hardly at all after the first if another node is available.
    /// </summary>
    public async Task Pause(Node next, Deadline deadline, CancellationToken cancelled)
    {
        var pause = PauseStep * Random.Shared.Next(Math.Min(_count, 24));
        var time = deadline.AtMost(pause > next.Backoff ? pause : next.Backoff);
        await Task.Delay(time, cancelled).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Returns the exception for a response that will not change if the request is repeated.</summary>
    public ReplicaStoreException Refusal(Response answer)
    {
        // A refusal says nothing about earlier attempts, unless it has a position: then the write is in the log, and the refusal is the
        // outcome of all attempts.
        var problem = answer.ReadProblem();
        var isInDoubt = _mayHaveHappened && answer.Position is null;
        var message = problem.Detail
            ?? $"{request.Method} {request.Path} was answered {(int)answer.Status}, but not by a node of RestReplicas.";
        if (isInDoubt)
        {
            message += " An earlier attempt may have happened.";
        }

        var outcome = problem.Outcome switch
        {
            "committed" when request.IsWrite => WriteOutcome.Applied,
            "unknown" when request.IsWrite => WriteOutcome.Unknown,
            _ => isInDoubt ? WriteOutcome.Unknown : WriteOutcome.NotApplied,
        };
        return new(message, outcome)
        {
            StatusCode = answer.Status,
            Problem = problem.Type,
            Details = problem,
            CurrentVersion = problem.Current,
            Operation = problem.OperationAtFault,
            Position = problem.Position ?? answer.Position,
            Request = answer.RequestName ?? _requestName,
            IdempotencyKey = request.IdempotencyKey,
        };
    }

    /// <summary>Returns the exception for a request that has no time left, or is not repeated.</summary>
    public Exception GiveUp(CancellationToken cancelled)
    {
        var reasons = _reasons.Select(known => $"{known.Reason.TrimEnd('.')}.");
        var message = $"{request.Method} {request.Path} failed: {string.Join(' ', reasons)}";
        if (_requestName is not null)
        {
            // The node's detail says whether a repeat can finish the change.
            message += $" It may have changed documents. The request's name, for an undo, is {_requestName}.";
        }
        else if (request.IsWrite)
        {
            message += _mayHaveHappened
                ? " It may have happened: repeat it with the same idempotency key to find out."
                : " It did not happen.";
        }

        var failure = new ReplicaStoreException(message, _mayHaveHappened ? WriteOutcome.Unknown : WriteOutcome.NotApplied, _error)
        {
            Problem = _problem,
            IdempotencyKey = request.IdempotencyKey,
            Position = _position,
            Request = _requestName,
        };
        return cancelled.IsCancellationRequested ? new OperationCanceledException(failure.Message, failure, cancelled) : failure;
    }

    private static string? AuthorityOf(Uri? location) =>
        location is { IsAbsoluteUri: true } ? location.GetLeftPart(UriPartial.Authority) : location?.OriginalString;

    private void Record(Node node, string kind, string text)
    {
        Reason = $"{node} {text}";
        _reasons.RemoveAll(known => known.Node == node && known.Kind == kind);
        _reasons.Add((node, kind, Reason));
        if (_reasons.Count > MaxReasons)
        {
            _reasons.RemoveAt(0);
        }
    }
}
