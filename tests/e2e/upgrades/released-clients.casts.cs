using RestReplicas.Client;

namespace RestReplicas.Clients.Tests;

/// <summary>For released-clients.sh: adds the cast that the upgrade notes ask for to each call with a filter in a string.</summary>
internal static class StringCasts
{
    extension<T>(ReplicaQuery<T> query)
        where T : notnull
    {
        public ReplicaQuery<T> Where(string filters) => query.Where((ListQuery)filters);
    }

    extension<T>(ReplicaCollection<T> collection)
        where T : notnull
    {
        public ReplicaQuery<T> Where(string filters) => collection.Where((ListQuery)filters);

        public IAsyncEnumerable<Document<T>> ListAsync(
            string query, ReadConsistency consistency = default, CancellationToken cancellationToken = default) =>
            collection.ListAsync((ListQuery)query, consistency, cancellationToken);

        public Task<IReadOnlyList<DocumentGroup>> SummarizeAsync(
            string query, ReadConsistency consistency = default, CancellationToken cancellationToken = default) =>
            collection.SummarizeAsync((ListQuery)query, consistency, cancellationToken);

        public Task<RestoreResult> UndoAsync(string request, string query, CancellationToken cancellationToken = default) =>
            collection.UndoAsync(request, (ListQuery)query, cancellationToken: cancellationToken);

        public IAsyncEnumerable<Document<T>> PreviewUndoAsync(
            string request, string query, CancellationToken cancellationToken = default) =>
            collection.PreviewUndoAsync(request, (ListQuery)query, cancellationToken);

        public Task<RestoreResult> RestoreAsync(
            DateTimeOffset time, string query, DateTimeOffset? until = null, CancellationToken cancellationToken = default) =>
            collection.RestoreAsync(time, (ListQuery)query, until: until, cancellationToken: cancellationToken);

        public IAsyncEnumerable<Document<T>> PreviewRestoreAsync(
            DateTimeOffset time, string query, DateTimeOffset? until = null, CancellationToken cancellationToken = default) =>
            collection.PreviewRestoreAsync(time, (ListQuery)query, until, cancellationToken);
    }
}
