namespace RestReplicas.Operations.Import;

/// <summary>Counts the records that get the same advice, and keeps the first one as an example.</summary>
internal sealed class NoteCounter
{
    private readonly Dictionary<string, (long Count, string Example)> _byAdvice = [];

    public void Add(string example, string advice)
    {
        var (count, first) = _byAdvice.GetValueOrDefault(advice, (0, example));
        _byAdvice[advice] = (count + 1, first);
    }

    public IEnumerable<string> Summarize(string fact) =>
        _byAdvice.Select(note => $"{note.Value.Count:N0} {fact}: {note.Value.Example}. {note.Key}");
}
