using RestReplicas.Api.Errors;

namespace RestReplicas.Api.Limits;

/// <summary>
/// Limits the number of concurrent streams of a kind. A known client may take only a part of the places. If no place is left for a new
/// stream, the client with the most places loses one, and continues that stream later. For this choice, an unknown client is identified by
/// its address. An address has no limit of its own, because many clients may share it.
/// </summary>
/// <param name="taken">The name for the streams in error messages: "readers of the changes".</param>
/// <param name="setting">The name of the setting that limits the places.</param>
public sealed class StreamSlots(int most, string taken, string setting, LimitOptions limits, ClientName clients)
{
    private readonly PerClientLimit _limit = new(most, limits.ClientPercent, taken, setting);
    private readonly Lock _lock = new();
    private readonly HashSet<Place> _places = [];

    /// <summary>Takes a place until the response has ended. Returns a problem if none is available.</summary>
    public Problem? Take(HttpContext context)
    {
        var place = new Place(this, clients.Of(context), context);
        context.Response.RegisterForDispose(place);
        lock (_lock)
        {
            if (_places.Count >= most)
            {
                TakeFromOther(place);
            }

            var refusal = _limit.Change(place.Client, 0, 1);
            if (refusal is null)
            {
                _places.Add(place);
            }

            return refusal;
        }
    }

    private void TakeFromOther(Place wanted)
    {
        var greatest = _places.GroupBy(place => place.Owner).MaxBy(places => places.Count());
        if (greatest?.Count() > _places.Count(place => place.Owner == wanted.Owner) + 1)
        {
            var taken = greatest.First();
            Leave(taken);

            // Not under the lock, because Cancel runs callbacks.
            ThreadPool.UnsafeQueueUserWorkItem(static place => place.End.Cancel(), taken, preferLocal: false);
        }
    }

    private void Leave(Place place)
    {
        lock (_lock)
        {
            if (_places.Remove(place))
            {
                _limit.Change(place.Client, 1, 0);
            }
        }
    }

    private sealed class Place : IDisposable
    {
        private readonly StreamSlots _places;
        private readonly CancellationTokenRegistration _abort;

        public Place(StreamSlots places, string? client, HttpContext context)
        {
            _places = places;
            Client = client;
            Owner = client ?? context.Connection.RemoteIpAddress?.ToString() ?? "";
            _abort = End.Token.Register(context.Abort);
        }

        public CancellationTokenSource End { get; } = new();

        public string? Client { get; }

        public string Owner { get; }

        public void Dispose()
        {
            _abort.Dispose(); // waits for the callback, which must not abort the next request on the connection
            _places.Leave(this);
        }
    }
}
