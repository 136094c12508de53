namespace RestReplicas.Model.LogCommands;

/// <summary>A place where a document does not fit the schema of its collection.</summary>
/// <param name="Place">A JSON Pointer into the document, as a URI fragment: <c>#/nights/0</c>.</param>
public sealed record Violation(string Place, string Detail)
{
    internal static void Write(ByteWriter writer, IReadOnlyList<Violation> violations)
    {
        writer.Int(violations.Count);
        foreach (var violation in violations)
        {
            writer.Text(violation.Place);
            writer.Text(violation.Detail);
        }
    }

    internal static List<Violation> Read(ByteReader reader) =>
        [.. Enumerable.Range(0, reader.Count()).Select(_ => new Violation(reader.Text(), reader.Text()))];
}
