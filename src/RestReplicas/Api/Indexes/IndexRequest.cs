using RestReplicas.Documents.Json;

namespace RestReplicas.Api.Indexes;

/// <summary>The parsed body of a request that defines an index.</summary>
/// <param name="Hint">A hint at a possible mistake in the request; null if there is none.</param>
internal sealed record IndexRequest(IndexPaths Paths, string? Hint)
{
    private const string Rule =
        """The body must contain one path or several, and nothing else: {"path": "customer.country"} or {"paths": ["status", "at"]}.""";

    /// <summary>Returns null if the body is not valid; <paramref name="error"/> says why.</summary>
    /// <param name="body">A valid JSON object.</param>
    public static IndexRequest? Read(byte[] body, out ValidationError error)
    {
        using var json = JsonDocument.Parse(body, new JsonDocumentOptions { MaxDepth = 1024 });

        // Generated clients send null for the members that a program has not set.
        var members = json.RootElement.EnumerateObject().Where(member => member.Value.ValueKind != JsonValueKind.Null).ToList();
        error = new(Rule, 0, "");
        return members switch
        {
            [{ Name: "path", Value.ValueKind: JsonValueKind.String } one] => ReadOne(one.Value.GetString()!, ref error),
            [{ Name: "paths", Value.ValueKind: JsonValueKind.Array } several] => ReadSeveral(several.Value, ref error),
            _ => null,
        };
    }

    private static IndexRequest? ReadOne(string text, ref ValidationError error)
    {
        if (MemberPath.Parse(text, out var why) is not { } path)
        {
            error = new($"{why} {CommaHint(text)}".TrimEnd(), 0, "/path");
            return null;
        }

        return new(IndexPaths.Of([path], out _)!, CommaHint(text));
    }

    private static IndexRequest? ReadSeveral(JsonElement texts, ref ValidationError error)
    {
        var paths = new List<MemberPath>();
        string? hint = null;
        foreach (var text in texts.EnumerateArray().Take(IndexPaths.MaxPaths + 1))
        {
            var why = "A path is a string.";
            if (text.ValueKind != JsonValueKind.String || MemberPath.Parse(text.GetString(), out why) is not { } path)
            {
                error = new(why, 0, $"/paths/{paths.Count}");
                return null;
            }

            paths.Add(path);
            hint ??= CommaHint(text.GetString()!) ?? DirectionHint(text.GetString()!);
        }

        if (IndexPaths.Of(paths, out var refusal) is not { } index)
        {
            error = new(refusal, 0, "/paths");
            return null;
        }

        return new(index, hint);
    }

    private static string? CommaHint(string text) => text.Length <= MemberPath.MaxLength && MemberPath.SplitList(text).Count > 1
        ? $$"""'{{text}}' is one path, to a member with a comma in its name. Several paths are written {"paths": ["status", "at"]}."""
        : null;

    private static string? DirectionHint(string text) => text.StartsWith('-')
        ? $"'{text}' is a member whose name begins with '-'. An index has no direction: one on '{text[1..]}' serves both."
        : null;
}
