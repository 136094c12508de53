using System.Linq.Expressions;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client;

// Takes the place of LINQ's methods with a condition, which would download all documents.
public sealed partial class ReplicaQuery<T>
{
    /// <summary>Returns whether a document meets a condition, which the cluster evaluates.</summary>
    /// <param name="predicate">The condition: <c>d =&gt; d.Value.Price &gt; 10</c>. It can test the value and the id.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="NotSupportedException">The cluster cannot evaluate the condition.</exception>
    public ValueTask<bool> AnyAsync(Expression<Func<Document<T>, bool>> predicate, CancellationToken cancellationToken = default) =>
        Matching(predicate).AnyAsync(cancellationToken);

    /// <summary>Returns whether all documents meet a condition.</summary>
    /// <inheritdoc cref="AnyAsync(Expression{Func{Document{T}, bool}}, CancellationToken)" path="/param|/exception"/>
    public async ValueTask<bool> AllAsync(
        Expression<Func<Document<T>, bool>> predicate, CancellationToken cancellationToken = default) =>
        !await Matching(predicate, isNegated: true).AnyAsync(cancellationToken).ConfigureAwait(false);

    /// <summary>Returns the number of documents that meet a condition.</summary>
    /// <inheritdoc cref="AnyAsync(Expression{Func{Document{T}, bool}}, CancellationToken)" path="/param|/exception"/>
    public ValueTask<int> CountAsync(
        Expression<Func<Document<T>, bool>> predicate, CancellationToken cancellationToken = default) =>
        Matching(predicate).CountAsync(cancellationToken);

    /// <summary>Returns the number of documents that meet a condition.</summary>
    /// <inheritdoc cref="AnyAsync(Expression{Func{Document{T}, bool}}, CancellationToken)" path="/param|/exception"/>
    public ValueTask<long> LongCountAsync(
        Expression<Func<Document<T>, bool>> predicate, CancellationToken cancellationToken = default) =>
        Matching(predicate).LongCountAsync(cancellationToken);

    /// <summary>Returns the first document that meets a condition, and throws if there is none.</summary>
    /// <inheritdoc cref="AnyAsync(Expression{Func{Document{T}, bool}}, CancellationToken)" path="/param|/exception"/>
    public ValueTask<Document<T>> FirstAsync(
        Expression<Func<Document<T>, bool>> predicate, CancellationToken cancellationToken = default) =>
        Matching(predicate).FirstAsync(cancellationToken);

    /// <summary>Returns the first document that meets a condition; null if there is none.</summary>
    /// <inheritdoc cref="AnyAsync(Expression{Func{Document{T}, bool}}, CancellationToken)" path="/param|/exception"/>
    public ValueTask<Document<T>?> FirstOrDefaultAsync(
        Expression<Func<Document<T>, bool>> predicate, CancellationToken cancellationToken = default) =>
        Matching(predicate).FirstOrDefaultAsync(cancellationToken);

    /// <summary>Returns the only document that meets a condition, and throws if there are several or none.</summary>
    /// <inheritdoc cref="AnyAsync(Expression{Func{Document{T}, bool}}, CancellationToken)" path="/param|/exception"/>
    public ValueTask<Document<T>> SingleAsync(
        Expression<Func<Document<T>, bool>> predicate, CancellationToken cancellationToken = default) =>
        Matching(predicate).SingleAsync(cancellationToken);

    /// <summary>Returns the only document that meets a condition; null if there is none. Throws if there are several.</summary>
    /// <inheritdoc cref="AnyAsync(Expression{Func{Document{T}, bool}}, CancellationToken)" path="/param|/exception"/>
    public ValueTask<Document<T>?> SingleOrDefaultAsync(
        Expression<Func<Document<T>, bool>> predicate, CancellationToken cancellationToken = default) =>
        Matching(predicate).SingleOrDefaultAsync(cancellationToken);

    private ReplicaSequence<T> Matching(Expression<Func<Document<T>, bool>> predicate, bool isNegated = false)
    {
        ArgumentNullException.ThrowIfNull(predicate);
        try
        {
            var onValue = DocumentLambda.OnValue(predicate);
            var wanted = isNegated ? onValue.Update(Expression.Not(onValue.Body), onValue.Parameters) : onValue;
            return new(_collection, _parts.Where(wanted), window: default);
        }
        catch (NotSupportedException refusal)
        {
            throw new NotSupportedException(
                $"{refusal.Message} To download the documents and test them in your program, call AsAsyncEnumerable() first.", refusal);
        }
    }
}
