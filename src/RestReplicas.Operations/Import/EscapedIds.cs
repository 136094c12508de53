using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import;

/// <summary>Counts the ids that are not stored as the input has them.</summary>
internal sealed class EscapedIds
{
    private long _count;
    private string? _example;

    public void Add(InputEntry.Document document)
    {
        if (document.GivenId is { } given && given != document.Id)
        {
            _count++;
            _example ??= $"{Printable.Of(given)} becomes {document.Id}";
        }
    }

    public IEnumerable<string> Summarize() =>
        _count == 0 ? [] : [$"{_count:N0} ids are escaped: {_example}. As the file has them, they are not valid ids."];
}
