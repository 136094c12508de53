namespace RestReplicas.Client.Queries;

/// <summary>Works with the paths of fields, such as <c>lines[].sku</c>.</summary>
internal static class FieldPath
{
    /// <summary>Percent-encodes a path, but leaves its brackets readable.</summary>
    public static string Encode(string path) => Uri.EscapeDataString(path).Replace("%5B%5D", "[]", StringComparison.Ordinal);

    /// <summary>Joins two paths, of which either may be empty.</summary>
    public static string Join(string outer, string inner) => outer == "" || inner == "" ? outer + inner : $"{outer}.{inner}";

    /// <summary>Whether a path is another one, or leads into it.</summary>
    public static bool IsWithin(string path, string outer, StringComparison comparison) => $"{path}.".StartsWith($"{outer}.", comparison);
}
