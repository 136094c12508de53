namespace RestReplicas.Client.Sending;

/// <summary>A request's name in spans and metrics. It has no id, and is the same for a query in a URL and in a body.</summary>
/// <param name="Collection">Null if the route has none, as that of batches.</param>
internal readonly record struct Operation(string Name, string? Collection)
{
    public static Operation Of(Request request)
    {
        var segments = request.Path.Split('/', StringSplitOptions.RemoveEmptyEntries).Skip(1).ToList(); // after "v1"
        var method = request.Method.Method.ToLowerInvariant();
        var name = segments.Find(IsRoute) switch
        {
            "_delete" => "delete_many",
            "_patch" => "patch_many",
            { } route => route[1..],
            null when segments is [_] => request.Method == HttpMethod.Get ? "find" : $"{method}_many",
            null => method,
        };
        return new(name, segments is [var first, ..] && !IsRoute(first) ? first : null);
    }

    private static bool IsRoute(string segment) => segment[0] == '_' && !segment.AsSpan(1).ContainsAnyExceptInRange('a', 'z');
}
