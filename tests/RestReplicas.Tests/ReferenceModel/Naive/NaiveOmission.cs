using RestReplicas.Tests.ReferenceModel.Generated;

namespace RestReplicas.Tests.ReferenceModel.Naive;

/// <summary>What <c>omit</c> leaves of a document that has no spaces between its tokens.</summary>
internal static class NaiveOmission
{
    public static string Apply(JsonElement document, IEnumerable<string> paths) =>
        Without(document, paths.Select(path => path.Split('.')).ToList())!;

    /// <summary>Returns null if the whole value is omitted.</summary>
    private static string? Without(JsonElement value, List<string[]> paths) => value.ValueKind switch
    {
        _ when paths.Count == 0 => value.GetRawText(),
        _ when paths.Exists(path => path.Length == 0) => null,
        JsonValueKind.Object => Dice.ObjectOf(
            value.EnumerateObject().Select(field => (field.Name, Without(field.Value, InField(paths, field.Name))))),
        JsonValueKind.Array => Dice.ArrayOf(
            value.EnumerateArray().Select((element, position) => Without(element, InElement(paths, position))).OfType<string>()),
        _ => value.GetRawText(),
    };

    private static List<string[]> InField(List<string[]> paths, string name) =>
        [.. paths.Where(path => path[0] == name).Select(path => path[1..])];

    private static List<string[]> InElement(List<string[]> paths, int position) =>
        [.. InField(paths, $"{position}"), .. paths.Where(path => !char.IsAsciiDigit(path[0][0]))];
}
