using System.Runtime.CompilerServices;
using RestReplicas.Client.Json;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client;

/// <summary>
/// The filters and the order of a list, as in the URL: <c>$"pages[gte]=100&amp;sort=-pages"</c>. Interpolated values are written as in the
/// documents, and escaped: <c>$"title={title}&amp;soldAt[gte]={time}"</c>. The elements of a collection are quoted, and each
/// is a value of its own: <c>$"sku[in]={skus}"</c>. A <see cref="string"/> needs a cast, because its values are not escaped.
/// </summary>
[InterpolatedStringHandler]
public readonly struct ListQuery
{
    /// <summary>A filter that no document matches, because no id is less than the empty text.</summary>
    internal const string NoDocument = ".id[lt]=%22%22";

    private static readonly ValueFormat Usual = new(new ReplicaStoreOptions().SerializerOptions, null);

    /// <summary>The parts are written later, because the member that a value is compared with may have its own converter.</summary>
    private readonly List<Action<QueryWriter>>? _parts;

    /// <summary>Called by the compiler for an interpolated string.</summary>
    public ListQuery(int literalLength, int formattedCount) => _parts = [];

    private ListQuery(string text) => _parts = [writer => writer.Append(text)];

    /// <summary>Uses the text unchanged. Nothing in it is escaped, so it must not contain a user's input.</summary>
    public static explicit operator ListQuery(string text) => new(text);

    /// <summary>Called by the compiler for an interpolated string.</summary>
    public void AppendLiteral(string value) => _parts!.Add(writer => writer.Append(value));

    /// <summary>Called by the compiler for an interpolated string. Without a format, the value is written as in a document.</summary>
    public void AppendFormatted<T>(T value, string? format = null) => _parts!.Add(writer => writer.AppendValue(value, typeof(T), format));

    /// <summary>Returns the query as in the URL, for documents with the default serializer options.</summary>
    public override string ToString() => Write(Usual).ToString();

    internal QueryWriter Write(ValueFormat values)
    {
        var writer = new QueryWriter(values);
        _parts?.ForEach(part => part(writer));
        return writer;
    }
}
