using RestReplicas.Api.Errors;
using RestReplicas.Api.Limits;
using RestReplicas.Common;
using RestReplicas.Scheduling;

namespace RestReplicas.Api.Http;

/// <summary>Hands a request's costly work to the <see cref="Scheduler"/>, in the name of its client.</summary>
public sealed class RequestWork(Scheduler scheduler, Admission admission)
{
    /// <summary>For results, which get no services of their own.</summary>
    public static RequestWork Of(HttpContext context) => context.RequestServices.GetRequiredService<RequestWork>();

    /// <summary>Parses, hashes or compresses so many bytes: on this thread if they are few, otherwise on the request's pool.</summary>
    public ValueTask<T> Run<T>(HttpContext context, int bytes, Func<T> work) =>
        PoolOf(context).Run(admission.ClientOf(context), bytes, work);

    /// <summary>Does work on the request's pool, because it may be costly however few bytes it reads.</summary>
    public ValueTask<T> Run<T>(HttpContext context, Func<T> work) => PoolOf(context).Run(admission.ClientOf(context), work);

    /// <summary>Reads a list on the pool. Returns a problem instead if there are too many lists, or if the deadline passes first.</summary>
    public async ValueTask<(T? Value, Problem? Problem)> List<T>(HttpContext context, Deadline deadline, Func<T> read)
    {
        if (admission.Hold(context, Resource.Lists) is { } full)
        {
            return (default, full);
        }

        var (hasRun, value) = await scheduler.Reads.TryRun(admission.ClientOf(context), deadline, read);
        admission.Hold(context, Resource.Lists, 0);
        return (value, hasRun ? null : Problems.Busy("The timeout expired while the request waited for other lists."));
    }

    /// <inheritdoc cref="Scheduler.WaitForPiece"/>
    public ValueTask WaitForPiece(HttpContext context, CancellationToken cancelled) =>
        scheduler.WaitForPiece(admission.ClientOf(context), cancelled);

    private WorkPool PoolOf(HttpContext context) => context.Request.IsRead() ? scheduler.Reads : scheduler.Writes;
}
