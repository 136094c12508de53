using System.Threading.RateLimiting;
using RestReplicas.Storage.Rules;
using RestReplicas.Storage.State;

namespace RestReplicas.Documents;

/// <summary>
/// Makes writes with many values of unique indexes take turns. Each value takes about as long to apply as a small document, and all later
/// entries wait for it. So the writes that are proposed at the same time have no more values than one entry may have.
/// </summary>
public sealed class ClaimLimiter(DocumentReader reader) : IDisposable
{
    /// <summary>A write with at most this many values never waits.</summary>
    private const int FewValues = 100;

    private readonly ConcurrencyLimiter _values = new(new ConcurrencyLimiterOptions
    {
        PermitLimit = UniqueDefinition.MaxValuesInEntry,
        QueueLimit = int.MaxValue, // the memory for requests limits the queue
        QueueProcessingOrder = QueueProcessingOrder.OldestFirst,
    });

    /// <summary>Waits until the changes may be proposed. The turn is disposed when they are applied, or have failed.</summary>
    public ValueTask<Turn> WaitForTurn(WriteAttempt attempt, IReadOnlyList<Change> changes) =>
        CountValues(changes, reader.Rules) is > FewValues and var values ? Wait(attempt, values) : new(Turn.AtOnce);

    public void Dispose() => _values.Dispose();

    /// <summary>Estimates the values in arrays that the changes claim or release, without parsing or reading a document.</summary>
    internal static int CountValues(IReadOnlyList<Change> changes, RuleSet rules)
    {
        if (rules.IsEmpty)
        {
            return 0;
        }

        var values = 0L;
        foreach (var change in changes)
        {
            var indexes = rules[change.Collection].Enforced.Count(index => index.Definition.Paths.HasEach);
            values += indexes == 0 ? 0 : indexes * ValuesInOneIndex(change, isAlone: changes.Count == 1);
        }

        return (int)Math.Min(values, UniqueDefinition.MaxValuesInEntry);
    }

    /// <summary>Only a single put is judged by its body. What a batch replaces or deletes can have many times its own values.</summary>
    private static int ValuesInOneIndex(Change change, bool isAlone) => change switch
    {
        Change.Put put when isAlone => Math.Min(put.Body.Span.Count((byte)',') + 1, UniqueDefinition.MaxValues),
        Change.Put or Change.Delete => UniqueDefinition.MaxValues,
        _ => 0,
    };

    private async ValueTask<Turn> Wait(WriteAttempt attempt, int values)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(attempt.Caller.Revoked);
        timeout.CancelAfter(attempt.Deadline.Remaining);
        try
        {
            var lease = await _values.AcquireAsync(values, timeout.Token);
            return new Turn(lease.IsAcquired, lease);
        }
        catch (OperationCanceledException) when (!attempt.Caller.Revoked.IsCancellationRequested)
        {
            return new Turn(HasCome: false, Lease: null);
        }
    }

    /// <param name="HasCome">False if the write's time was over first.</param>
    public readonly record struct Turn(bool HasCome, RateLimitLease? Lease) : IDisposable
    {
        public static Turn AtOnce => new(HasCome: true, Lease: null);

        public void Dispose() => Lease?.Dispose();
    }
}
