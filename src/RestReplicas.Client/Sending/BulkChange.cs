using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Json;

namespace RestReplicas.Client.Sending;

/// <summary>Sends the parts of one deletion, patch or restore, with one idempotency key, and reports failures for the whole call.</summary>
/// <param name="idempotencyKey">Null to generate one.</param>
internal sealed class BulkChange(string? idempotencyKey)
{
    /// <summary>The number of documents that the finished parts have changed.</summary>
    private long _changed;

    public string IdempotencyKey { get; } = idempotencyKey ?? Names.Create();

    /// <inheritdoc cref="Response.RequestName"/>
    public string? RequestName { get; private set; }

    /// <summary>Returns the message for a change that has finished, but has left out documents.</summary>
    /// <param name="counts">A sentence.</param>
    public static string DescribeIncomplete(string counts, SkippedDocument? example, string? requestName)
    {
        var reason = example is null ? "" : $"For example, '{example.Id}': {example.Reason} ";
        return $"{counts} {reason}{AdviseUndo(requestName)}To accept this in later calls, call AllowIncomplete() on the collection.";
    }

    /// <summary>Returns the response to each part.</summary>
    public async IAsyncEnumerable<TPart> SendParts<TPart>(Request request, Func<Request, Task<Response>> send, JsonTypeInfo<TPart> type)
        where TPart : IBulkChangePart
    {
        var first = request with { IdempotencyKey = IdempotencyKey, AcceptsPart = true };
        for (var next = first; next is not null;)
        {
            var response = await SendPart(next, send).ConfigureAwait(false);
            var part = response.Read(type);
            _changed += part.Changed;
            RequestName = response.RequestName ?? RequestName;
            yield return part;
            next = first.After(part.Next);
        }
    }

    private static string AdviseUndo(string? requestName) =>
        requestName is null ? "" : $"To undo the changes, call UndoAsync(\"{requestName}\"). ";

    private async Task<Response> SendPart(Request part, Func<Request, Task<Response>> send)
    {
        try
        {
            return await send(part).ConfigureAwait(false);
        }
        catch (ReplicaStoreException failure) when (_changed > 0)
        {
            throw Explain(failure);
        }
        catch (OperationCanceledException cancellation) when (_changed > 0)
        {
            var failure = Explain(cancellation.InnerException as ReplicaStoreException ?? (Exception)cancellation);
            throw new OperationCanceledException(failure.Message, failure, cancellation.CancellationToken);
        }
    }

    /// <summary>Returns the failure of one part as that of the whole call, whose earlier parts are applied.</summary>
    private ReplicaStoreException Explain(Exception error)
    {
        var failure = error as ReplicaStoreException;

        // After a cursor has expired, the key would start the change again. A node that names the request gives its own advice.
        var canContinue = failure is null or { Problem: not "cursor-expired", Request: null };
        var advice = AdviseUndo(RequestName) + (canContinue ? "To continue, repeat the call with the same idempotency key. " : "");
        var message = $"The call has stopped after it changed {_changed} documents. {advice}Its last request: {error.Message}";
        return new(message, WriteOutcome.Unknown, error)
        {
            StatusCode = failure?.StatusCode,
            Problem = failure?.Problem,
            Details = failure?.Details,
            Position = failure?.Position,
            IdempotencyKey = IdempotencyKey,
            Request = RequestName ?? failure?.Request,
        };
    }
}
