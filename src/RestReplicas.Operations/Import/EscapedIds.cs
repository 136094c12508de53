using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import;

/// <summary>Counts the ids that are not stored as the input has them, by their reason.</summary>
internal sealed class EscapedIds
{
    private const string ByDefault = "--keep-ids keeps them as they are, if it is passed from the first import on.";
    private const string ByRule = "As the file has them, they are not valid ids.";

    private readonly NoteCounter _notes = new();

    /// <param name="id">The id under which the document is stored.</param>
    public void Add(InputEntry.Document document, string id)
    {
        if (document.GivenId is not { } given || given == id)
        {
            return;
        }

        var advice = DocumentId.IsValid(given) ? ByDefault : ByRule;
        _notes.Add($"{Printable.Of(given)} becomes {id}", advice);
    }

    public IEnumerable<string> Summarize() => _notes.Summarize("ids are escaped");
}
