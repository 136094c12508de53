using RestReplicas.Api.Errors;
using RestReplicas.Scheduling;

namespace RestReplicas.Api.Limits;

/// <summary>Counts how much of one resource the requests have: all together, and those of each known client.</summary>
internal sealed class ResourceUsage(Resource resource, ResourceLimit limit, int clientPercent)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ClientId, long> _byClient = [];
    private readonly HashSet<Ticket> _streams = [];
    private long _taken;

    public bool IsHalfTaken => Volatile.Read(ref _taken) > limit.Most / 2;

    /// <summary>Sets the amount of one request. Returns a problem, and changes nothing, if it would grow beyond a limit.</summary>
    public Problem? Set(Ticket ticket, long amount)
    {
        lock (_lock)
        {
            if (amount > ticket[resource])
            {
                if (limit.IsOfStreams && _taken >= limit.Most)
                {
                    EndStreamOfOther(ticket);
                }

                if (Check(ticket, amount) is { } refusal)
                {
                    return refusal;
                }
            }

            Count(ticket, amount);
            return null;
        }
    }

    /// <summary>A request that is alone may exceed a limit. Otherwise one that is larger than the limit could never be accepted.</summary>
    private Problem? Check(Ticket ticket, long amount)
    {
        var ofOthers = _taken - ticket[resource];
        var reserved = amount > limit.Reserve.Small ? limit.Reserve.Amount : 0;
        if ((ofOthers > 0 || limit.LimitsLoneRequest) && ofOthers + amount > limit.Most - reserved)
        {
            return limit.Reached();
        }

        var ofSameClient = _byClient.GetValueOrDefault(ticket.Client) - ticket[resource];
        return ofSameClient > 0 && ofSameClient + amount > limit.Most * clientPercent / 100 ? limit.ShareReached() : null;
    }

    private void Count(Ticket ticket, long amount)
    {
        var more = amount - ticket[resource];
        ticket[resource] = amount;
        _taken += more;
        if (ticket.Client.IsKnown && (CollectionsMarshal.GetValueRefOrAddDefault(_byClient, ticket.Client, out _) += more) == 0)
        {
            _byClient.Remove(ticket.Client);
        }

        if (limit.IsOfStreams)
        {
            _ = amount > 0 ? _streams.Add(ticket) : _streams.Remove(ticket);
        }
    }

    /// <summary>The other client must have two more, or the two would take each other's places for ever.</summary>
    private void EndStreamOfOther(Ticket wanted)
    {
        var greatest = _streams.GroupBy(stream => stream.Owner).MaxBy(streams => streams.Count())!;
        if (greatest.Count() > _streams.Count(stream => Equals(stream.Owner, wanted.Owner)) + 1)
        {
            var ended = greatest.First();
            Count(ended, 0);
            ThreadPool.QueueUserWorkItem(static stream => stream.Abort(), ended, preferLocal: false); // it runs callbacks
        }
    }
}
