using RestReplicas.Model.Values;

namespace RestReplicas.Operations.Export;

internal enum ExportFormat
{
    Ndjson,
    Json,
    Csv,
    Xlsx,
    PostgreSql,
}

/// <summary>Writes documents in a format that <c>import</c> or another database can read.</summary>
internal static class ExportWriter
{
    /// <param name="namesCollections">Whether each line names its collection, because there may be several.</param>
    /// <param name="warn">Called with each warning for the user.</param>
    /// <param name="areChanges">Whether the documents are changes, which replace or delete documents of an earlier export.</param>
    /// <returns>The number of documents.</returns>
    public static long Write(
        Stream output,
        ExportFormat format,
        Func<IEnumerable<ExportedDocument>> documents,
        IReadOnlyList<ExportedDefinition> definitions,
        bool namesCollections,
        Action<string> warn,
        bool areChanges = false)
    {
        using var text = new StreamWriter(output, new UTF8Encoding(false), 64 * 1024, leaveOpen: true) { NewLine = "\n" };
        var table = new ExportTable(documents, definitions, warn);
        return format switch
        {
            ExportFormat.Csv => table.WriteCsv(output),
            ExportFormat.Xlsx => table.WriteWorkbook(output),
            ExportFormat.PostgreSql => new PostgreSqlScript(text, areChanges, warn).Write(documents(), definitions),
            _ => WriteJson(output, documents(), definitions, namesCollections, isArray: format == ExportFormat.Json),
        };
    }

    private static long WriteJson(
        Stream output,
        IEnumerable<ExportedDocument> documents,
        IReadOnlyList<ExportedDefinition> definitions,
        bool namesCollections,
        bool isArray)
    {
        var separator = isArray ? "[\n" : "";
        foreach (var (collection, definition) in definitions)
        {
            // A schema is in "index", too, as in the files that users have.
            WriteStart(collection);
            output.Write(Printable.Json(Encoding.UTF8.GetBytes($"\"index\":{definition.ToJson()}}}")).Span);
        }

        var count = 0L;
        foreach (var document in documents)
        {
            WriteStart(document.Collection);
            output.Write(Encoding.ASCII.GetBytes($"\"id\":\"{document.Id}\",\"document\":"));
            output.Write(document.Body is { } body ? Printable.Json(body).Span : "null,\"deleted\":true"u8);
            var expiry = document.ExpiresAt is { } time ? $",\"expiresAt\":\"{Rfc3339.Of(time.ToUnixTimeMilliseconds())}\"" : "";
            output.Write(Encoding.ASCII.GetBytes(expiry + "}"));
            count++;
        }

        var isEmpty = definitions.Count == 0 && count == 0;
        var endOfArray = isEmpty ? "[]\n" : "\n]\n";
        output.Write(Encoding.ASCII.GetBytes(isArray ? endOfArray : separator));
        return count;

        void WriteStart(string collection)
        {
            output.Write(Encoding.ASCII.GetBytes(separator + (namesCollections ? $"{{\"collection\":\"{collection}\"," : "{")));
            separator = isArray ? ",\n" : "\n";
        }
    }
}
