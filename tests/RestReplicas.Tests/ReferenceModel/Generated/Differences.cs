namespace RestReplicas.Tests.ReferenceModel.Generated;

/// <summary>Collects wrong responses. The shortest of many is nearly minimal, so only those are shown.</summary>
internal sealed class Differences
{
    private const int Shown = 8;

    private readonly List<string> _found = [];
    private int _compared;

    /// <param name="documents">All documents, to show one that was selected or left out wrongly.</param>
    public void CompareIds(string request, IEnumerable<string> expected, IEnumerable<string> actual, IEnumerable<SampleDocument> documents)
    {
        List<string> right = [.. expected];
        List<string> given = [.. actual];
        var wrong = documents.Where(document => right.Contains(document.Id) != given.Contains(document.Id));
        if (!right.SequenceEqual(given) && wrong.MinBy(document => $"{document}".Length) is { } shortest)
        {
            _compared++;
            _found.Add($"{request}\n  {(given.Contains(shortest.Id) ? "wrongly selects" : "misses")} {shortest}");
            return;
        }

        Compare(request, string.Join(' ', right), string.Join(' ', given));
    }

    public void Compare(string request, string expected, string actual)
    {
        _compared++;
        if (expected != actual)
        {
            var from = Math.Max(0, expected.AsSpan().CommonPrefixLength(actual) - 40);
            _found.Add($"{request}\n  expected …{Excerpt(expected, from)}\n  actual   …{Excerpt(actual, from)}");
        }
    }

    public void AssertNone()
    {
        var shortest = _found.Select(text => text.Replace(DocumentGenerator.LongText, "<255 l>", StringComparison.Ordinal))
            .OrderBy(text => text.IndexOf('\n', StringComparison.Ordinal))
            .Take(Shown);
        Assert.True(_found.Count == 0, $"{_found.Count} of {_compared} responses differ:\n{string.Join('\n', shortest)}");
        TestContext.Current.TestOutputHelper?.WriteLine($"{_compared} responses were compared.");
    }

    private static string Excerpt(string text, int from) => string.Concat(text.Skip(from).Take(400));
}
