using RestReplicas.Model.Json;

namespace RestReplicas.Model.Indexes;

/// <summary>
/// Finds the arrays whose values a unique index ignores, because its path passes them without <c>[]</c>. Only a leader asks, before it
/// proposes a change, so this does not affect how entries are applied.
/// </summary>
public sealed class IgnoredArrays(UniqueDefinition index)
{
    private static readonly ValueTest HasElements = new ValueTest.AnyElement(Filter.All([]), NeedsFields: false);

    /// <summary>The index's paths, with <c>[]</c> at each place where an array would be ignored.</summary>
    private readonly (FieldPath Path, Filter HasArray)[] _places =
        [.. index.Paths.Paths.SelectMany(WithEachArray).Select(path => (path, HasArray(path)))];

    /// <summary>The filter for documents with such an array, whether or not they match the index's filter.</summary>
    public Filter Filter => Filter.Any(_places.Select(place => place.HasArray));

    /// <summary>False if the document certainly has no such array. This takes little time.</summary>
    public bool MayBeIn(ReadOnlySpan<byte> body) => _places.Length > 0 && body.Contains((byte)'[');

    /// <summary>Returns the path that would enter an ignored array of a document; null if it has none, or is not in the index.</summary>
    public FieldPath? FindIn(ReadOnlySpan<byte> body) => FindAllIn(body).FirstOrDefault();

    /// <summary>Like <see cref="FindIn"/>, for an array whose indexed values a write has added or changed.</summary>
    /// <param name="before">Returns the document before the write; null if there was none.</param>
    public FieldPath? FindChanged(ReadOnlyMemory<byte> body, Func<byte[]?> before)
    {
        var paths = FindAllIn(body.Span);
        if (paths is [] || before() is not { } earlier)
        {
            return paths.FirstOrDefault();
        }

        var ignoredBefore = FindAllIn(earlier);
        return paths.Find(path => !ignoredBefore.Contains(path) || !JsonEquality.AreEqual(ValuesOf(earlier, path), ValuesOf(body, path)));
    }

    /// <summary>Returns sentences about the result of <see cref="FindIn"/>.</summary>
    public string Explain(string name, FieldPath path)
    {
        var advice = index.Paths.Paths.Any(other => other.IsEach && !other.Array.Equals(path.Array))
            ? "An index covers only one array, so store a single value there."
            : $"For the values in it, define the index with the path '{path}'.";
        return $"The unique index '{name}' would allow duplicates in the array '{path.Array}', because it does not look into it. {advice}";
    }

    private static ReadOnlySpan<byte> ValuesOf(ReadOnlyMemory<byte> body, FieldPath path) => new Projection([path]).Of(body).Span;

    /// <summary>Returns the path with <c>[]</c> after each name that neither a position nor its own <c>[]</c> follows.</summary>
    private static IEnumerable<FieldPath> WithEachArray(FieldPath path) => Enumerable.Range(1, path.Names.Count)
        .Where(names => names != path.ArrayAt && (names == path.Names.Count || path.PositionAt(names) is null))
        .Select(path.WithArrayAt);

    /// <summary>An array without a value at the path does not count. PHP writes <c>[]</c> for an empty object.</summary>
    private static Filter HasArray(FieldPath path) => Filter.All(
    [
        new Filter.Field(path.Array, HasElements) { CrossesArrays = true },
        new Filter.Field(path.Plain, ValueTest.Exists) { CrossesArrays = true },
    ]);

    private List<FieldPath> FindAllIn(ReadOnlySpan<byte> body)
    {
        var found = new List<FieldPath>();
        var document = new ListedDocument(id: "", version: default, updatedAt: 0, body);
        foreach (var (path, hasArray) in MayBeIn(body) ? _places : [])
        {
            if (FilterEvaluator.Holds([hasArray], document) && index.Where.Holds(document))
            {
                found.Add(path);
            }
        }

        return found;
    }
}
