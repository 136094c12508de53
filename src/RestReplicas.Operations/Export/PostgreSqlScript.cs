using RestReplicas.Model.Values;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Definitions;

namespace RestReplicas.Operations.Export;

/// <summary>
/// Writes a <c>psql</c> script: one transaction that creates and fills the tables. For changes, it creates only missing tables.
/// </summary>
/// <param name="areChanges">Whether the documents are changes, which replace or delete documents of an earlier export.</param>
/// <param name="warn">Called with each warning about data that PostgreSQL cannot store unchanged.</param>
internal sealed class PostgreSqlScript(TextWriter script, bool areChanges, Action<string> warn)
{
    /// <summary>
    /// Documents with longer numbers are stored as strings. Sensible numbers are far shorter, and <c>numeric</c> can hold far more.
    /// </summary>
    private const int MaxDigits = 10_000;

    /// <summary>PostgreSQL truncates names after this many bytes. Names of collections are ASCII, so each character is one byte.</summary>
    private const int MaxName = 63;

    private const string Columns =
        "(id text COLLATE \"C\" PRIMARY KEY, updated_at timestamptz NOT NULL, expires_at timestamptz, document jsonb NOT NULL)";

    /// <summary>The name of a temporary table. No collection can have this name.</summary>
    private const string Changes = "\"~changes\"";

    private readonly Dictionary<string, long> _asText = [];

    /// <returns>The number of documents.</returns>
    public long Write(IEnumerable<ExportedDocument> documents, IReadOnlyList<ExportedDefinition> definitions)
    {
        // Without the first line, psql would execute the data as commands after an error.
        script.WriteLine("\\set ON_ERROR_STOP on\n"
            + "SET client_encoding = 'UTF8';\n"
            + "SET standard_conforming_strings = on;\n"
            + "SET client_min_messages = warning;\n"
            + "BEGIN;");
        var count = 0L;
        var empty = definitions.Select(each => each.Collection).ToHashSet();
        string? current = null;
        foreach (var document in documents)
        {
            if (document.Collection != current)
            {
                EndTable(current);
                current = document.Collection;
                empty.Remove(current);
                BeginTable(current);
            }

            script.WriteLine(Row(document));
            count++;
        }

        EndTable(current);
        foreach (var collection in empty)
        {
            BeginTable(collection);
            EndTable(collection);
        }

        // Create the indexes after the commit: PostgreSQL refuses an index if a value is too long, and that must not undo the rest.
        script.WriteLine("COMMIT;\n\\set ON_ERROR_STOP off");
        foreach (var table in definitions.GroupBy(each => each.Collection, each => each.Definition))
        {
            WriteIndexes(table.Key, table);
        }

        foreach (var (table, documentsAsText) in _asText)
        {
            warn($"{documentsAsText:N0} documents of {table} contain values that jsonb refuses: "
                + "\\u0000, half a surrogate pair or a huge number. They are stored as strings: "
                + $"SELECT id, document #>> '{{}}' FROM \"{NameOf(table)}\" WHERE jsonb_typeof(document) = 'string';");
        }

        return count;
    }

    /// <summary>
    /// Returns the name of a collection's table: the same in each export, and with a hash if PostgreSQL would truncate it.
    /// </summary>
    private static string NameOf(string collection)
    {
        if (collection.Length <= MaxName)
        {
            return collection;
        }

        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(collection)));
        return $"{collection[..48]}~{hash[..14]}";
    }

    private void BeginTable(string collection)
    {
        var name = NameOf(collection);
        if (name != collection)
        {
            warn($"The table of {collection} is \"{name}\", because PostgreSQL cuts names off after {MaxName} characters.");
        }

        script.WriteLine(areChanges
            ? $"CREATE TABLE IF NOT EXISTS \"{name}\" {Columns};\n"
                + $"CREATE TEMPORARY TABLE {Changes} (id text, updated_at timestamptz, expires_at timestamptz, document jsonb);\n"
                + $"COPY {Changes} FROM stdin;"
            : $"CREATE TABLE \"{name}\" {Columns};\nCOPY \"{name}\" FROM stdin;");
    }

    private void EndTable(string? collection)
    {
        if (collection is not null)
        {
            var name = NameOf(collection);
            script.WriteLine("\\.");
            script.WriteLine(areChanges
                ? $"DELETE FROM \"{name}\" USING {Changes} WHERE \"{name}\".id = {Changes}.id;\n"
                    + $"INSERT INTO \"{name}\" SELECT * FROM {Changes} WHERE document IS NOT NULL;\n"
                    + $"DROP TABLE {Changes};"
                : "");
        }
    }

    private void WriteIndexes(string collection, IEnumerable<Definition> definitions)
    {
        // A table from an earlier export already has its plain indexes. Unique ones have names, so that a new one is added.
        var name = NameOf(collection);
        script.WriteLine(areChanges
            ? $"SELECT count(*) = 1 AS is_new FROM pg_index WHERE indrelid = to_regclass('\"{name}\"') \\gset\n\\if :is_new"
            : "");
        var statements = definitions.Select(definition => Translate(collection, definition)).ToList();
        script.WriteLine(string.Join('\n', statements.Select(each => each.Plain).OfType<string>()));
        script.WriteLine(areChanges ? "\\endif" : "");
        script.WriteLine(string.Join('\n', statements.Select(each => each.Unique).OfType<string>()));
    }

    private string Row(ExportedDocument document)
    {
        var json = document.Body is null ? null : Encoding.UTF8.GetString(document.Body);
        if (json is not null && !IsTaken(document.Body))
        {
            _asText[document.Collection] = _asText.GetValueOrDefault(document.Collection) + 1;
            json = JsonSerializer.Serialize(json, ReadableJson.Serializer);
        }

        var text = json?.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\t", "\\t", StringComparison.Ordinal) ?? "\\N";
        return $"{document.Id}\t{Time(document.UpdatedAt)}\t{(document.ExpiresAt is { } expiry ? Time(expiry) : "\\N")}\t{text}";

        static string Time(DateTimeOffset time) => Rfc3339.Of(time.ToUnixTimeMilliseconds());
    }

    /// <summary>
    /// Whether <c>jsonb</c> accepts the document. It refuses some valid JSON, because it decodes escapes and stores numbers as decimals.
    /// </summary>
    private static bool IsTaken(ReadOnlySpan<byte> document)
    {
        var reader = new Utf8JsonReader(document, new JsonReaderOptions { MaxDepth = 1024 });
        while (reader.Read())
        {
            if (reader.TokenType is JsonTokenType.Number)
            {
                if (IsHuge(reader.ValueSpan))
                {
                    return false;
                }
            }
            else if (reader.ValueIsEscaped && !IsText(ref reader))
            {
                return false;
            }
        }

        return true;
    }

    private static bool IsHuge(ReadOnlySpan<byte> number)
    {
        if (number.Length > MaxDigits)
        {
            return true;
        }

        var exponent = number.IndexOfAny((byte)'e', (byte)'E');
        if (exponent < 0)
        {
            return false;
        }

        return !int.TryParse(number[(exponent + 1)..], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var power)
            || power is > MaxDigits or < -MaxDigits;
    }

    private static bool IsText(ref Utf8JsonReader reader)
    {
        try
        {
            return !reader.GetString()!.Contains('\0', StringComparison.Ordinal);
        }
        catch (InvalidOperationException)
        {
            return false; // half a surrogate pair
        }
    }

    /// <summary>Returns the statements for a definition, with null for each that PostgreSQL lacks.</summary>
    private (string? Plain, string? Unique) Translate(string collection, Definition definition)
    {
        var index = definition as Definition.Index;
        var plain = index is null ? null : PostgreSqlIndexes.Plain(NameOf(collection), index);
        var name = NameOf($"{collection}.{definition.Name}");
        var unique = index is { IsUnique: true } ? PostgreSqlIndexes.Unique(NameOf(collection), name, index) : null;
        if (definition.IsConstraint && unique is null)
        {
            warn($"The {definition.Title} of {collection} is not carried over: PostgreSQL will accept documents that break it.");
        }
        else if (index is not null && plain is null)
        {
            warn($"The index of {collection} on {string.Join(", ", index.Paths)} is not carried over.");
        }

        return (plain, unique);
    }
}
