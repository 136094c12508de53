using RestReplicas.Scheduling;

namespace RestReplicas.Api.Limits;

/// <summary>One request's amount of each resource. It is disposed when the response has ended.</summary>
internal sealed class Ticket(HttpContext context, ClientId client, ResourceUsage[] usages) : IDisposable
{
    private readonly long[] _amounts = new long[usages.Length];
    private readonly Lock _ending = new();
    private readonly IPAddress? _address = client.IsKnown ? null : context.Connection.RemoteIpAddress;
    private bool _hasEnded;

    public ClientId Client => client;

    /// <summary>Whether the time in which the client must read its response is running.</summary>
    public bool HasSendLimit { get; set; }

    /// <summary>The owner of a stream. An unknown client counts by its address, because each of its streams has a connection.</summary>
    public object? Owner => client.IsKnown ? client.Name : _address;

    /// <summary>Only the resource's <see cref="ResourceUsage"/> sets it.</summary>
    public long this[Resource resource]
    {
        get => _amounts[(int)resource];
        set => _amounts[(int)resource] = value;
    }

    /// <summary>Ends the request. It never ends the next one on the same connection, which gets the same context.</summary>
    public void Abort()
    {
        lock (_ending)
        {
            if (!_hasEnded)
            {
                context.Abort();
            }
        }
    }

    public void Dispose()
    {
        lock (_ending)
        {
            _hasEnded = true;
        }

        for (var i = 0; i < usages.Length; i++)
        {
            if (_amounts[i] != 0)
            {
                usages[i].Set(this, 0);
            }
        }
    }
}
