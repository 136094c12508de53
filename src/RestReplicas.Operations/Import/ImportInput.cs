using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import;

/// <summary>The entries of one file that the user has selected.</summary>
/// <param name="collection">The value of <c>--collection</c>.</param>
internal sealed class ImportInput(InputFile file, IRecordSource records, string? collection)
{
    private const int MaxNamed = 20;

    private readonly HashSet<string> _otherCollections = [];
    private bool _hasSelected;

    public string Name => file.Name;

    public IRecordSource Records => records;

    /// <summary>The sentences for the summary, after <see cref="Read"/> has ended.</summary>
    public IEnumerable<string> Warnings => OfMissingCollection().Select(warning => $"Warning: {Name}: {warning}");

    public IEnumerable<InputEntry> Read()
    {
        foreach (var entry in records.Read())
        {
            if (collection is null || entry.Collection is null || entry.Collection == collection)
            {
                _hasSelected |= entry is not InputEntry.Broken;
                yield return entry;
            }
            else if (_otherCollections.Count <= MaxNamed)
            {
                _otherCollections.Add(entry.Collection);
            }
        }
    }

    private IEnumerable<string> OfMissingCollection()
    {
        if (!_hasSelected && _otherCollections.Count > 0)
        {
            var names = string.Join(", ", _otherCollections.Take(MaxNamed).Order(StringComparer.Ordinal).Select(Printable.Of));
            yield return $"it has no collection {collection}, but {names}{(_otherCollections.Count > MaxNamed ? " and more" : "")}. "
                + "In an export of all collections, --collection selects one, and does not rename it.";
        }
    }
}
