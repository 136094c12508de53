using RestReplicas.Queries;

namespace RestReplicas.Local.Export;

/// <summary>Writes a <c>psql</c> script: one transaction that creates and fills the tables. For changes, it creates only missing tables.</summary>
/// <param name="areChanges">Whether the documents are changes, which replace or delete documents of an earlier export.</param>
/// <param name="warn">Called with each warning about data that PostgreSQL cannot store unchanged.</param>
internal sealed class PostgreSqlScript(TextWriter script, bool areChanges, Action<string> warn)
{
    /// <summary>Documents with longer numbers are stored as strings. Sensible numbers are far shorter, and <c>numeric</c> can hold far more.</summary>
    private const int MaxDigits = 10_000;

    /// <summary>PostgreSQL truncates names after this many bytes. Names of collections are ASCII, so each character is one byte.</summary>
    private const int MaxName = 63;

    private const string Columns = "(id text COLLATE \"C\" PRIMARY KEY, updated_at timestamptz NOT NULL, expires_at timestamptz, document jsonb NOT NULL)";

    /// <summary>The name of a temporary table. No collection can have this name.</summary>
    private const string Changes = "\"~changes\"";

    private readonly Dictionary<string, long> _asText = [];

    /// <returns>The number of documents.</returns>
    public long Write(IEnumerable<ExportedDocument> documents, IReadOnlyList<ExportedIndex> indexes)
    {
        // Without the first line, psql would execute the data as commands after an error.
        script.WriteLine("\\set ON_ERROR_STOP on\nSET client_encoding = 'UTF8';\nSET standard_conforming_strings = on;\nSET client_min_messages = warning;\nBEGIN;");
        var (count, current) = (0L, default(string));
        foreach (var document in documents)
        {
            if (document.Collection != current)
            {
                EndTable(current);
                BeginTable(current = document.Collection);
            }

            script.WriteLine(Row(document));
            count++;
        }

        EndTable(current);

        // Create the indexes after the commit: PostgreSQL refuses an index if a value is too long, and that must not undo the rest.
        script.WriteLine("COMMIT;\n\\set ON_ERROR_STOP off");
        foreach (var table in indexes.GroupBy(i => i.Collection))
        {
            // A table from an earlier export already has its indexes.
            script.WriteLine(areChanges ? $"SELECT count(*) = 1 AS is_new FROM pg_index WHERE indrelid = to_regclass('\"{NameOf(table.Key)}\"') \\gset\n\\if :is_new" : "");
            table.Select(i => Index(i.Collection, i.Path)).OfType<string>().ToList().ForEach(script.WriteLine);
            script.WriteLine(areChanges ? "\\endif" : "");
        }

        foreach (var (table, documentsAsText) in _asText)
        {
            warn($"{documentsAsText:N0} documents of {table} contain values that jsonb refuses: \\u0000, half a surrogate pair or a huge number. They are stored as strings: SELECT id, document #>> '{{}}' FROM \"{NameOf(table)}\" WHERE jsonb_typeof(document) = 'string';");
        }

        return count;
    }

    /// <summary>Returns the name of a collection's table: the same in each export, and with a hash if PostgreSQL would truncate it.</summary>
    private static string NameOf(string collection) =>
        collection.Length <= MaxName ? collection : $"{collection[..48]}~{Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(collection)))[..14]}";

    private void BeginTable(string collection)
    {
        var name = NameOf(collection);
        if (name != collection)
        {
            warn($"The table of {collection} is \"{name}\", because PostgreSQL cuts names off after {MaxName} characters.");
        }

        script.WriteLine(areChanges
            ? $"CREATE TABLE IF NOT EXISTS \"{name}\" {Columns};\nCREATE TEMPORARY TABLE {Changes} (id text, updated_at timestamptz, expires_at timestamptz, document jsonb);\nCOPY {Changes} FROM stdin;"
            : $"CREATE TABLE \"{name}\" {Columns};\nCOPY \"{name}\" FROM stdin;");
    }

    private void EndTable(string? collection)
    {
        if (collection is not null)
        {
            var name = NameOf(collection);
            script.WriteLine("\\.");
            script.WriteLine(areChanges
                ? $"DELETE FROM \"{name}\" USING {Changes} WHERE \"{name}\".id = {Changes}.id;\nINSERT INTO \"{name}\" SELECT * FROM {Changes} WHERE document IS NOT NULL;\nDROP TABLE {Changes};"
                : "");
        }
    }

    private string Row(ExportedDocument document)
    {
        var json = document.Body is null ? null : Encoding.UTF8.GetString(document.Body);
        if (json is not null && !IsTaken(document.Body))
        {
            _asText[document.Collection] = _asText.GetValueOrDefault(document.Collection) + 1;
            json = JsonSerializer.Serialize(json, JsonText.Serializer);
        }

        var text = json?.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\t", "\\t", StringComparison.Ordinal) ?? "\\N";
        return $"{document.Id}\t{Time(document.UpdatedAt)}\t{(document.ExpiresAt is { } expiry ? Time(expiry) : "\\N")}\t{text}";

        static string Time(DateTimeOffset time) => Rfc3339.Of(time.ToUnixTimeMilliseconds());
    }

    /// <summary>Whether <c>jsonb</c> accepts the document. It refuses some valid JSON, because it decodes escapes and stores numbers as decimals.</summary>
    private static bool IsTaken(ReadOnlySpan<byte> document)
    {
        var reader = new Utf8JsonReader(document, new JsonReaderOptions { MaxDepth = 1024 });
        while (reader.Read())
        {
            if (reader.TokenType is JsonTokenType.Number)
            {
                var exponent = reader.ValueSpan.IndexOfAny((byte)'e', (byte)'E');
                if (reader.ValueSpan.Length > MaxDigits
                    || (exponent >= 0 && !(int.TryParse(reader.ValueSpan[(exponent + 1)..], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var power) && Math.Abs(power) <= MaxDigits)))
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

    /// <summary>Returns the statement that creates an index, for queries with the same expression; null if the path cannot be indexed.</summary>
    private string? Index(string collection, string path)
    {
        var table = NameOf(collection);
        var member = MemberPath.Parse(path, out _);
        if (MemberPath.UpdatedAt.Equals(member))
        {
            return $"CREATE INDEX ON \"{table}\" (updated_at);";
        }

        if (member is not { NeedsMoreIndexPaths: false })
        {
            warn($"The index of {collection} on {path} is not carried over.");
            return null;
        }

        var names = string.Join(',', member.Names.Select(name => $"\"{name.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\""));
        return $"CREATE INDEX ON \"{table}\" ((document #> '{{{names.Replace("'", "''", StringComparison.Ordinal)}}}'));";
    }
}
