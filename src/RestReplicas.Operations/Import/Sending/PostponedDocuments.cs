namespace RestReplicas.Operations.Import.Sending;

/// <summary>
/// Keeps documents that a constraint has refused, to be sent again at the end. With <c>--replace</c>, a later line may free the value that
/// a document needs, and the input's schema replaces that of the collection.
/// </summary>
internal sealed class PostponedDocuments(ImportReport report)
{
    /// <summary>Documents beyond this size are put aside immediately.</summary>
    private const long MaxBytes = 256 * 1024 * 1024;

    /// <summary>About how much memory a refusal takes beside its document.</summary>
    private const int Overhead = 500;

    private readonly ConcurrentDictionary<(string Collection, string Id), Refusal> _refusals = [];
    private long _bytes;

    /// <summary>Postpones the document, or puts it aside if a second attempt cannot succeed.</summary>
    public void Add(Refusal refusal)
    {
        var isByConstraint = refusal.Holder is not null || refusal.IsBySchema;
        if (isByConstraint && Interlocked.Add(ref _bytes, refusal.Document.Body.Length + Overhead) <= MaxBytes)
        {
            _refusals[refusal.Document.Key] = refusal;
        }
        else
        {
            report.PutAside(refusal);
        }
    }

    /// <summary>Drops the postponed document with the id of a later line, because that line replaces it.</summary>
    public void Supersede(Outgoing later)
    {
        if (_refusals.TryRemove(later.Key, out _))
        {
            report.AddWritten(stored: 0, replaced: 1);
        }
    }

    /// <summary>Removes all documents. Returns those that deserve another attempt, by line, and puts the others aside.</summary>
    public List<Outgoing> Take(Func<Refusal, bool> maySucceed)
    {
        var documents = new List<Outgoing>();
        foreach (var refusal in _refusals.Values.OrderBy(refusal => refusal.Document.Line))
        {
            if (maySucceed(refusal))
            {
                documents.Add(refusal.Document);
            }
            else
            {
                report.PutAside(refusal);
            }
        }

        _refusals.Clear();
        _bytes = 0;
        return documents;
    }
}
