namespace RestReplicas.Documents.Selections;

/// <summary>
/// How a request ended, for a client that repeats it with the same key. All releases store the ids of a command with its key, so the
/// request ends with a check that a document does not exist, and this record is that document's id. Nodes of earlier releases read
/// the id, too, so its form must not change.
/// </summary>
/// <param name="MaxDocuments">The limit of the request.</param>
/// <param name="Skipped">The number of documents that all its steps skipped.</param>
/// <param name="Next">The id after which the remaining documents follow; null if none remain.</param>
public sealed record StoredProgress(int MaxDocuments, int Skipped, string? Next)
{
    /// <summary>No client can use this character in an id. It sorts last, so that earlier releases find no documents after it.</summary>
    public const string Prefix = "\u007f";

    /// <summary>Returns null for the id of a document.</summary>
    public static StoredProgress? Parse(string id)
    {
        if (!id.StartsWith(Prefix, StringComparison.Ordinal) || id[Prefix.Length..].Split(' ') is not [var max, var skipped, var next])
        {
            return null;
        }

        return new StoredProgress(
            MaxDocuments: int.Parse(max, CultureInfo.InvariantCulture),
            Skipped: int.Parse(skipped, CultureInfo.InvariantCulture),
            Next: next.Length == 0 ? null : next);
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{MaxDocuments} {Skipped} {Next}");
}
