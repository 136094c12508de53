using System.Text.Encodings.Web;
using RestReplicas.Storage.Files;

namespace RestReplicas.Storage.Log;

/// <summary>
/// Saves commands that were removed from the log because a later leader does not have them, so that operators can inspect
/// them (PROTOCOL.md, Replicating). One file per removed part of the log, named after its first position, with one line of
/// JSON per command. None of them was acknowledged at <c>majority</c>.
/// </summary>
internal static class RolledBackFile
{
    private static readonly JsonSerializerOptions Style = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>UTF-8 that throws an exception for invalid bytes.</summary>
    private static readonly UTF8Encoding Text = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>
    /// Returns the number of commands among the removed entries. Their file is synced; without commands there is no file.
    /// </summary>
    public static long Write(string directory, IEnumerable<Entry> removed)
    {
        DurableFile? stream = null;
        var file = "";
        long commands = 0;
        try
        {
            foreach (var entry in removed.Where(entry => entry.Kind == EntryKind.Command))
            {
                if (stream is null)
                {
                    file = Path.Combine(directory, $"{entry.Position}.jsonl");
                    stream = DurableFile.CreateBeside(file);
                }

                stream.Write(Line(entry));
                commands++;
            }

            stream?.CompleteAs(file);
        }
        finally
        {
            stream?.Dispose();
        }

        return commands;
    }

    private static byte[] Line(Entry entry)
    {
        var line = new JsonObject { ["position"] = entry.Position.ToString(), ["timestamp"] = Rfc3339.Of(entry.Timestamp) };
        try
        {
            var command = CommandCodec.Decode(entry.Payload);
            var changes = command.Changes.Where(change => change is not Change.AdvanceRecord).Select(Describe).ToArray();
            if (command.Key is { Value.Length: > 0 } key) // newer entries contain only the key's hash
            {
                line["idempotencyKey"] = key.Value;
            }

            line["changes"] = new JsonArray(changes);
        }
        catch (Exception e) when (e is InvariantBrokenException or ArgumentException)
        {
            // This version cannot decode the command, or its body is not valid text. Save the payload as it is.
            line["payload"] = Convert.ToBase64String(entry.Payload.Span);
        }

        return [.. Text.GetBytes(line.ToJsonString(Style)), (byte)'\n'];
    }

    private static JsonNode Describe(Change change)
    {
        var described = new JsonObject
        {
            ["change"] = NameOf(change),
            ["collection"] = change.Collection,
            ["id"] = change.Id,
        };
        var (header, tag) = HeaderOf(change.Condition);
        if (tag is not null)
        {
            described[header] = tag;
        }

        if (change is Change.Put put)
        {
            // A string, because nested JSON could contain line breaks and would not keep the exact bytes.
            described["body"] = Text.GetString(put.Body.Span);
            if (put.Expiry is { } expiry)
            {
                described["expires"] = expiry.IsRelative ? $"{expiry.Milliseconds / 1000}s" : Rfc3339.Of(expiry.Milliseconds);
            }
        }
        else if (change is Change.PutIndex index)
        {
            described["path"] = index.Path;
        }
        else if (change is ConstraintChange.PutUniqueIndex { Definition: var text } && UniqueDefinition.Parse(text) is { } unique)
        {
            described["path"] = unique.Paths.Text;
            described["ignoreCase"] = unique.IgnoresCase;
            described[unique.Where.IsJson ? "filter" : "where"] = unique.Where.IsJson
                ? JsonNode.Parse(unique.Where.Text, documentOptions: new() { MaxDepth = WhereClause.MaxLength })
                : unique.Where.Text;
        }
        else if (change is ConstraintChange.PutSchema schema)
        {
            described["body"] = Text.GetString(schema.Body.Span);
        }

        return described;
    }

    private static string NameOf(Change change) => change switch
    {
        Change.Put => "put",
        Change.Delete => "delete",
        Change.PutIndex => "putIndex",
        Change.DeleteIndex => "deleteIndex",
        Change.DeleteAll => "empty",
        ConstraintChange.PutUniqueIndex => "putUniqueIndex",
        ConstraintChange.PutSchema => "putSchema",
        ConstraintChange.DeleteSchema => "deleteSchema",
        Change.RemoveHidden or ConstraintChange.RemoveUniqueEntries => "sweep",
        Change.Forget => "forget",
        _ => "check",
    };

    /// <summary>Returns the conditional header that expresses a condition. The tag is null if there is no such header.</summary>
    private static (string Header, string? Tag) HeaderOf(Condition? condition) => condition switch
    {
        Condition.Absent => ("ifNoneMatch", "*"),
        Condition.Present => ("ifMatch", "*"),
        Condition.Unchanged { Version: { } seen } => ("ifMatch", $"\"{seen}\""),
        Condition.AtVersion at => ("ifMatch", string.Join(", ", at.Versions.Select(v => $"\"{v}\""))),
        _ => ("", null),
    };
}
