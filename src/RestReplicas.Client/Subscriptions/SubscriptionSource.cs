using RestReplicas.Client.Json;
using RestReplicas.Client.Queries;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client.Subscriptions;

/// <summary>Reads the documents and the changes of the collection that a subscription follows.</summary>
internal sealed class SubscriptionSource(ReplicaStore store, string collection, CancellationToken cancelled)
{
    private readonly string _path = $"/v1/{Names.Check(collection)}";

    /// <summary>Returns the page of documents after an id, and the position of the state that it shows.</summary>
    /// <param name="lastId">Null for the first page.</param>
    public async Task<(ListPage Page, ReadOnlyMemory<byte> Body, string Position)> ReadDocuments(string? lastId)
    {
        var request = new Request(HttpMethod.Get, _path)
        {
            Query = lastId is null ? RequestQuery.Empty : new RequestQuery(QueryParameter.Of(".id[gt]", $"\"{lastId}\"")),
            Consistency = ReadConsistency.Linearizable, // the state must include every change that was handled
            AcceptsPart = true,
        };
        var answer = await store.Send(request, cancelled).ConfigureAwait(false);
        var position = answer.Position
            ?? throw new InvalidDataException($"GET {_path} was answered without the header Replica-Position. Let the proxy pass it on.");
        return (answer.Read(WireFormat.Default.ListPage), answer.Body, position);
    }

    /// <summary>Returns a page of the changes after a position.</summary>
    /// <exception cref="PositionLostException">The cluster does not have these changes.</exception>
    public async Task<(ChangePage Page, ReadOnlyMemory<byte> Body)> ReadChanges(string since, TimeSpan wait)
    {
        var answer = await FromFeed(store.GetChanges(collection, since, wait, cancelled)).ConfigureAwait(false);
        return (answer.Read(WireFormat.Default.ChangePage), answer.Body);
    }

    /// <summary>Returns up to <paramref name="limit"/> log entries after a position, as the handler will get them.</summary>
    /// <exception cref="PositionLostException">The cluster does not have these changes.</exception>
    public async Task<ChangePage> PeekChanges(string since, int limit)
    {
        var request = new Request(HttpMethod.Get, $"{_path}/_changes")
        {
            Query = new(QueryParameter.Of("since", since), QueryParameter.Of("include", "document"), QueryParameter.Of("limit", limit)),
            IsPlain = true,
        };
        var answer = await FromFeed(store.Send(request, cancelled)).ConfigureAwait(false);
        return answer.Read(WireFormat.Default.ChangePage);
    }

    public Task<string> ReadPosition() => store.GetPosition(_path, cancelled);

    /// <summary>Returns the ids in all changes of a log entry. A feed without documents also has the changes of erased versions.</summary>
    /// <param name="since">A position before the entry.</param>
    /// <exception cref="PositionLostException">The cluster does not have the entry.</exception>
    public async Task<List<string>> ReadIds(string since, string entry)
    {
        while (Progress.IndexOf(since) < Progress.IndexOf(entry))
        {
            var request = new Request(HttpMethod.Get, $"{_path}/_changes")
            {
                Query = new(QueryParameter.Of("since", since), QueryParameter.Of("wait", 1000)),
                IsPlain = true,
                Wait = TimeSpan.FromSeconds(1),
            };
            var answer = await FromFeed(store.Send(request, cancelled)).ConfigureAwait(false);
            var page = answer.Read(WireFormat.Default.ChangePage);
            if (page.Events.FirstOrDefault(committed => committed.Position == entry) is { } found)
            {
                return [.. found.Changes.Select(change => change.Id)];
            }

            since = page.Next;
        }

        throw new PositionLostException(cause: null);
    }

    private static async Task<Response> FromFeed(Task<Response> call)
    {
        try
        {
            return await call.ConfigureAwait(false);
        }
        catch (ReplicaStoreException refusal) when (refusal.Problem is "history-gone" or "write-lost")
        {
            throw new PositionLostException(refusal);
        }
    }
}

/// <summary>The log was trimmed beyond the subscription's position, or the cluster was restored from a backup.</summary>
internal sealed class PositionLostException(Exception? cause) : Exception("The log does not have the subscription's position.", cause);
