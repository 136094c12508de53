namespace RestReplicas.Client.Sending;

internal sealed partial class RequestSender
{
    /// <summary>The attempts of one request.</summary>
    private sealed class Call(RequestSender sender, Request request, Deadline deadline, Telemetry? telemetry, CancellationToken cancelled)
    {
        private const int MaxRedirects = 5;
        private static readonly TimeSpan MaxTimeout = TimeSpan.FromSeconds(30);
        private static readonly TimeSpan NoTimeout = TimeSpan.FromMilliseconds(int.MaxValue);

        private Node _node = sender.Choose(request);
        private TimeSpan _timeout = request.TimeoutOf(sender.NodeTimeout == Timeout.InfiniteTimeSpan ? NoTimeout : sender.NodeTimeout);
        private int _redirects;
        private bool _beginsLong = request.BeginsLong && !request.HasOwnTimeout;

        /// <summary>The position that a read must include; null for none.</summary>
        private Position? _needed = request.ReadsOwnWrites ? sender._session.Seen : null;

        private Failures Failures => field ??= new(request);

        public async ValueTask<Response> Run()
        {
            while (true)
            {
                // Send the position only if the node may be behind, because the check costs the node as much as the read.
                var minPosition = Position.IsBefore(_node.Position, _needed) ? _needed!.Text : null;
                var attempt = await Ask(minPosition).ConfigureAwait(false);
                telemetry?.RecordAttempt(_node, attempt.Response?.Status);
                if (attempt.Response is { IsTemporary: false } answer)
                {
                    if (TryAccept(answer, hasSentPosition: minPosition is not null))
                    {
                        return answer;
                    }
                }
                else if (!TryFollowRedirect(attempt.Response))
                {
                    RecordFailure(attempt);
                    await MoveToNextNode().ConfigureAwait(false);
                }
            }
        }

        private async ValueTask<Attempt> Ask(string? minPosition)
        {
            var limit = deadline.AtMost(_timeout);
            if (_beginsLong)
            {
                _beginsLong = false;
                var half = deadline.AtMost(2 * Request.LongestTimeout) / 2; // the rest is for another node
                if (await sender.AskLong(_node, request, minPosition, limit, half, cancelled).ConfigureAwait(false) is { } continued)
                {
                    return continued;
                }
            }

            var attempt = await sender.Ask(_node, request, minPosition, limit, cancelled).ConfigureAwait(false);
            if (!NeedsMoreTime(request, attempt.Response))
            {
                return attempt;
            }

            var longest = deadline.AtMost(Request.LongestTimeout);
            return await sender.AskLong(_node, request, minPosition, limit, longest, cancelled).ConfigureAwait(false) ?? attempt;
        }

        /// <summary>Returns false if the same node must be asked again, and throws if it has refused the request.</summary>
        private bool TryAccept(Response answer, bool hasSentPosition)
        {
            var session = sender.SessionOf(answer.Cluster);
            if (answer.Cluster is not null && request.ReadsOwnWrites)
            {
                _needed = session.Seen;
            }

            if (answer.Status == HttpStatusCode.Conflict && _needed is not null)
            {
                session.Forget(); // the cluster was restored from an older state
                _needed = null;
                return false;
            }

            var position = _node.RecordPosition(answer.Position);
            var isFound = answer.IsSuccess || (answer.Status == HttpStatusCode.NotFound && request.MayFindNothing);
            if (isFound && !hasSentPosition && Position.IsBefore(position, _needed))
            {
                return false; // the node was restarted, and is behind
            }

            session.Add(position, request.IsWrite);
            if (!isFound)
            {
                throw Failures.Refusal(answer);
            }

            sender.RecordSuccess(_node, request);
            return true;
        }

        private bool TryFollowRedirect(Response? answer)
        {
            var leader = answer is { IsRedirect: true } ? sender.Nodes.Find(_node, answer.Location, request.Path) : null;
            if (leader is not { Backoff.Ticks: 0 } || _redirects == MaxRedirects)
            {
                return false;
            }

            _redirects++;
            _node = leader;
            return true;
        }

        private void RecordFailure(Attempt attempt)
        {
            if (attempt.Response is { } answer)
            {
                Failures.Add(_node, answer);
                return;
            }

            Failures.Add(_node, attempt.Error!, attempt.WasSent, sender.NodeTimeout);
            if (attempt.Error is OperationCanceledException && _timeout < MaxTimeout)
            {
                _timeout *= 2; // the node may only be slow
            }
        }

        private async Task MoveToNextNode()
        {
            ThrowIfOver();
            _node.BackOff(Failures.Backoff);
            LogRetry(sender.Log, request.Method, request.Path, Failures.Reason);
            _node = sender.Choose(request);
            _redirects = 0;
            await Failures.Pause(_node, deadline, cancelled).ConfigureAwait(false);
            ThrowIfOver(); // an attempt without any time could only make the outcome of a write unknown
            telemetry?.RecordRetry();
        }

        private void ThrowIfOver()
        {
            if (deadline.IsOver || cancelled.IsCancellationRequested || Failures.AreFinal)
            {
                throw Failures.GiveUp(cancelled);
            }
        }
    }
}
