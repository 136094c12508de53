using System.Runtime.CompilerServices;
using RestReplicas.Client.Json;

namespace RestReplicas.Client;

/// <summary>
/// The filters and the order of a list, as in the URL: <c>"pages[gte]=100&amp;sort=-pages"</c>. Interpolated values are written as in the
/// documents, and escaped: <c>$"title={title}&amp;soldAt[gte]={time}"</c>.
/// </summary>
[InterpolatedStringHandler]
public readonly struct ListQuery
{
    private static readonly ValueFormat Usual = new(new ReplicaStoreOptions().SerializerOptions, null);

    /// <summary>Each part gets the text before it, because the member that a value is compared with may have its own converter.</summary>
    private readonly List<Func<ValueFormat, string, string>>? _parts;

    /// <summary>Called by the compiler for an interpolated string.</summary>
    public ListQuery(int literalLength, int formattedCount) => _parts = [];

    private ListQuery(string text) => _parts = [(_, _) => text];

    /// <summary>Uses the text unchanged.</summary>
    public static implicit operator ListQuery(string text) => new(text);

    /// <summary>Called by the compiler for an interpolated string.</summary>
    public void AppendLiteral(string value) => _parts!.Add((_, _) => value);

    /// <summary>Called by the compiler for an interpolated string. Without a format, the value is written as in a document.</summary>
    public void AppendFormatted<T>(T value, string? format = null) => _parts!.Add((values, before) =>
    {
        var text = format is not null && value is IFormattable formattable
            ? formattable.ToString(format, CultureInfo.InvariantCulture)
            : values.Write(value, before);
        return Uri.EscapeDataString(text);
    });

    /// <summary>Returns the query as in the URL, for documents with the default serializer options.</summary>
    public override string ToString() => ToString(Usual);

    internal string ToString(ValueFormat values)
    {
        var text = new StringBuilder();
        _parts?.ForEach(part => text.Append(part(values, text.ToString())));
        return text.ToString();
    }
}
