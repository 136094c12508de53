using RestReplicas.Api.Errors;
using RestReplicas.Scheduling;

namespace RestReplicas.Api.Limits;

/// <summary>
/// Counts the requests and bytes that are under way, for all clients together and for each known client, and refuses what exceeds a limit.
/// Nothing waits here: what is admitted takes turns in the <see cref="Scheduler"/>.
/// </summary>
public sealed class Admission(LimitSettings settings, ClientIdentifier clients, ILogger<Admission> log)
{
    /// <summary>Smaller responses are not counted, because they fit into the buffer of their connection.</summary>
    private const int CountedResponseBytes = 16 * 1024;

    private readonly ResourceUsage[] _usages =
    [
        .. Enum.GetValues<Resource>()
            .Select(resource => new ResourceUsage(resource, ResourceLimit.Of(resource, settings), PercentOfClient(resource, settings))),
    ];

    /// <summary>Whether half of the memory for responses is taken: many clients request large ones, or read slowly.</summary>
    public bool HasManyUnreadResponses => _usages[(int)Resource.ResponseBytes].IsHalfTaken;

    public ClientId ClientOf(HttpContext context) => context.Features.Get<Ticket>()?.Client ?? clients.Of(context);

    /// <summary>
    /// Sets how much of a resource the request has, until it is set again or the response has ended. Returns a problem if that exceeds a
    /// limit; the request then keeps what it had.
    /// </summary>
    public Problem? Hold(HttpContext context, Resource resource, long amount = 1) => _usages[(int)resource].Set(TicketOf(context), amount);

    /// <summary>Holds the memory of a response. A client that does not read it in time is disconnected.</summary>
    public Problem? HoldResponse(HttpContext context, long bytes)
    {
        var isCounted = context.Features.Get<Ticket>()?[Resource.ResponseBytes] > 0;
        if (!isCounted && bytes < CountedResponseBytes)
        {
            return null;
        }

        var refusal = Hold(context, Resource.ResponseBytes, bytes);
        if (refusal is null && bytes >= CountedResponseBytes && TicketOf(context) is { HasSendLimit: false } ticket)
        {
            ticket.HasSendLimit = true;
            SlowReader.DisconnectAfter(settings.Reads.SendLimit, context, log, "Reads:SendLimit");
        }

        return refusal;
    }

    /// <summary>Holds memory for a page before it is built. Returns its size: the full one, or a short one that may still fit.</summary>
    public long HoldPage(HttpContext context, long bytes) =>
        Hold(context, Resource.ResponseBytes, bytes) is null ? bytes : ResourceLimit.SmallResponseBytes;

    /// <summary>Small lists have no shares, because one that is refused is read on the pool instead.</summary>
    private static int PercentOfClient(Resource resource, LimitSettings settings) =>
        resource == Resource.SmallLists ? 100 : settings.Limits.ClientPercent;

    private Ticket TicketOf(HttpContext context)
    {
        if (context.Features.Get<Ticket>() is not { } ticket)
        {
            ticket = new Ticket(context, clients.Of(context), _usages);
            context.Features.Set(ticket);
            context.Response.RegisterForDispose(ticket);
        }

        return ticket;
    }
}
