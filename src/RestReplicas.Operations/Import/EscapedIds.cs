using RestReplicas.Documents;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import;

/// <summary>Counts the ids that are not stored as the input has them, by their reason.</summary>
internal sealed class EscapedIds
{
    private const string NeedsSetting = "Documents:ExtendedIds and level 8";
    private const string ByDefault = "--keep-ids keeps them as they are, if it is passed from the first import on.";
    private const string ByRule = "As the file has them, they are not valid ids.";
    private const string ByTarget = $"To keep them, delete these documents, and import again when the cluster has {NeedsSetting}.";

    private readonly NoteCounter _notes = new();
    private long _extended;

    /// <param name="id">The id under which the document is stored.</param>
    public void Add(InputEntry.Document document, string id)
    {
        _extended += ExtendedIds.Include(id) ? 1 : 0;
        if (document.GivenId is not { } given || given == id)
        {
            return;
        }

        var advice = given switch
        {
            _ when given == document.Id => ByTarget,
            _ when DocumentId.IsValid(given) => ByDefault,
            _ => ByRule,
        };
        _notes.Add($"{Printable.Of(given)} becomes {id}", advice);
    }

    public IEnumerable<string> Summarize(bool isDryRun)
    {
        var notes = _notes.Summarize("ids are escaped");
        return isDryRun && _extended > 0
            ? notes.Append($"{_extended:N0} ids can be kept only in a cluster with {NeedsSetting}, which --dry-run does not check.")
            : notes;
    }
}
