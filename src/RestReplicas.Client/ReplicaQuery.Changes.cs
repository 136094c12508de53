namespace RestReplicas.Client;

// Follows the changes of the matching documents.
public sealed partial class ReplicaQuery<T>
{
    /// <summary>
    /// Like <see cref="ReplicaCollection{T}.ChangesAsync"/>, for the documents that matched before their change or after it.
    /// <see cref="Change{T}.Matched"/> says which. A change is also returned if the cluster cannot tell.
    /// </summary>
    /// <param name="since">The position of the last change that was seen; null for changes from now on.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    /// <exception cref="NotSupportedException">The query sorts, omits fields or reads history, or its filter exceeds a URL.</exception>
    public IAsyncEnumerable<Change<T>> ChangesAsync(string? since = null, CancellationToken cancellationToken = default) =>
        _collection.Changes(_parts, withPrevious: false, since, cancellationToken);

    /// <summary>Like <see cref="ChangesAsync"/>, and each change has its <see cref="Change{T}.Previous"/> content.</summary>
    /// <inheritdoc cref="ChangesAsync"/>
    public IAsyncEnumerable<Change<T>> ChangesWithPreviousAsync(string? since = null, CancellationToken cancellationToken = default) =>
        _collection.Changes(_parts, withPrevious: true, since, cancellationToken);
}
