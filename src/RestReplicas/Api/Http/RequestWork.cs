using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Limits;
using RestReplicas.Common;
using RestReplicas.Model.Json;
using RestReplicas.Scheduling;

namespace RestReplicas.Api.Http;

/// <summary>
/// Hands a request's costly work to the <see cref="Scheduler"/>, in the name of its client. A wait for a turn that outlasts the request's
/// deadline throws <see cref="NoTurnException"/>.
/// </summary>
public sealed class RequestWork(Scheduler scheduler, Admission admission, ReadOptions reads, WriteOptions writes)
{
    /// <summary>For results, which get no services of their own.</summary>
    public static RequestWork Of(HttpContext context) => context.RequestServices.GetRequiredService<RequestWork>();

    /// <summary>Parses, hashes or compresses so many bytes: on this thread if they are few, otherwise on the request's pool.</summary>
    public ValueTask<T> Run<T>(HttpContext context, int bytes, Func<T> work) =>
        bytes <= WorkBudget.QuickBytes ? new(work()) : Run(context, work);

    /// <summary>Does work on the request's pool, because it may be costly however few bytes it reads.</summary>
    public ValueTask<T> Run<T>(HttpContext context, Func<T> work) =>
        PoolOf(context).Run(admission.ClientOf(context), BeginDeadline(context).Deadline, work);

    /// <summary>Returns the request's deadline, which the first call begins. An invalid timeout is left to the handler.</summary>
    public RequestDeadline BeginDeadline(HttpContext context)
    {
        if (context.Features.Get<RequestDeadline>() is { } begun)
        {
            return begun;
        }

        var isRead = context.Request.IsRead();
        var longest = isRead ? reads.LongestTimeLimit : writes.LongestTimeLimit;
        var usual = isRead ? reads.TimeLimit : writes.TimeLimit;
        var given = new QueryStringReader(context.Request).Timeout(longest);
        var deadline = new RequestDeadline(Deadline.After(given ?? usual));
        context.Features.Set(deadline);
        return deadline;
    }

    /// <inheritdoc cref="Scheduler.WaitForPiece"/>
    public ValueTask WaitForPiece(HttpContext context, CancellationToken cancelled) =>
        scheduler.WaitForPiece(admission.ClientOf(context), cancelled);

    private WorkPool PoolOf(HttpContext context) => context.Request.IsRead() ? scheduler.Reads : scheduler.Writes;
}
