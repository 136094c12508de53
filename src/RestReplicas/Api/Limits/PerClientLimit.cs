using RestReplicas.Api.Errors;

namespace RestReplicas.Api.Limits;

/// <summary>Limits how much of a resource all clients together may use, and how much one known client may use.</summary>
/// <param name="most">The limit for all clients together.</param>
/// <param name="clientPercent">The share of one client (<see cref="Configuration.LimitOptions.ClientPercent"/>).</param>
/// <param name="taken">The name for the limited resource in error messages: "writes".</param>
/// <param name="setting">The name of the setting for the limit of all clients.</param>
public sealed class PerClientLimit(long most, int clientPercent, string taken, string setting)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, long> _byClient = new(StringComparer.Ordinal);
    private long _taken;

    /// <summary>The amount in use by all clients.</summary>
    public long Taken => Volatile.Read(ref _taken);

    internal static Problem Full(string taken, string setting) =>
        Problems.Busy($"All clients together have reached the limit for {taken} ({setting}).");

    /// <summary>Sets the amount that the request uses until its response has ended. Returns a problem if that exceeds the limit.</summary>
    public Problem? Hold(HttpContext context, ClientName clients, long amount, long spare = 0)
    {
        if (Find(context) is not { } claim)
        {
            var earlier = context.Features.Get<Claim>();
            context.Features.Set(claim = new(this, earlier is null ? clients.Of(context) : earlier.Client, earlier));
            context.Response.RegisterForDispose(claim);
        }

        return claim.Change(amount, spare);
    }

    public bool IsHeldBy(HttpContext context) => Find(context) is not null;

    /// <summary>
    /// Changes the amount of one request. Returns a problem if it grows beyond the limit, unless no other request uses the resource:
    /// otherwise a request larger than the limit could never be accepted.
    /// </summary>
    /// <param name="client">See <see cref="ClientName"/>.</param>
    /// <param name="spare">A part of the limit that this request leaves to others.</param>
    public Problem? Change(string? client, long from, long to, long spare = 0)
    {
        lock (_lock)
        {
            var ofClient = client is null ? 0 : _byClient.GetValueOrDefault(client);
            if (to > from)
            {
                if (_taken > from && _taken - from + to > most - spare)
                {
                    return Full(taken, setting);
                }

                if (ofClient > from && ofClient - from + to > most * clientPercent / 100)
                {
                    return Problems.Busy(
                        $"This client has reached its share of the limit for {taken} (Limits:ClientPercent of {setting}).");
                }
            }

            _taken += to - from;
            if (client is not null && (_byClient[client] = ofClient - from + to) == 0)
            {
                _byClient.Remove(client);
            }

            return null;
        }
    }

    private Claim? Find(HttpContext context)
    {
        var claim = context.Features.Get<Claim>();
        while (claim is not null && claim.Limit != this)
        {
            claim = claim.Earlier;
        }

        return claim;
    }

    /// <summary>The amount that one request uses of one limit. It is released when the response has ended.</summary>
    /// <param name="Earlier">The same request's claim on another limit; null if there is none.</param>
    private sealed record Claim(PerClientLimit Limit, string? Client, Claim? Earlier) : IDisposable
    {
        private long _amount;

        public Problem? Change(long amount, long spare)
        {
            var full = amount == _amount ? null : Limit.Change(Client, _amount, amount, spare);
            _amount = full is null ? amount : _amount;
            return full;
        }

        public void Dispose() => Change(0, 0);
    }
}
