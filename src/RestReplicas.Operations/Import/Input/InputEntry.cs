using RestReplicas.Operations.Definitions;

namespace RestReplicas.Operations.Import.Input;

/// <summary>An entry of the input: a document, an index, a schema or a broken line.</summary>
/// <param name="Line">The line in which the entry begins, from 1.</param>
/// <param name="Collection">Null if the input does not name it.</param>
internal abstract record InputEntry(long Line, string? Collection)
{
    /// <param name="Id">Null if it is to be made from the content.</param>
    /// <param name="Body">Empty if the document was deleted since an earlier export.</param>
    /// <param name="ExpiresAt">The time when the document expires; null if never.</param>
    public sealed record Document(long Line, string? Collection, string? Id, ReadOnlyMemory<byte> Body, DateTimeOffset? ExpiresAt = null)
        : InputEntry(Line, Collection)
    {
        /// <summary>The id as the input has it, before any escaping; null if the input has none.</summary>
        public string? GivenId { get; init; }

        /// <summary>Whether the input has a place for expiry times. If not, a stored document keeps its expiry.</summary>
        public bool StatesExpiry { get; init; }
    }

    public sealed record Defined(long Line, string? Collection, Definition Definition) : InputEntry(Line, Collection);

    /// <summary>Returns the entry for an index or a schema of an export; a broken line if it is not valid.</summary>
    public static InputEntry OfDefinition(long line, string? collection, JsonElement json, ReadOnlySpan<byte> raw) =>
        Definition.Read(json) is { } definition
            ? new Defined(line, collection, definition)
            : new Broken(line, "it is not an index or a schema that this release knows", raw.ToArray());

    /// <param name="Raw">The text of the input, in UTF-8.</param>
    public sealed record Broken(long Line, string Reason, ReadOnlyMemory<byte> Raw) : InputEntry(Line, Collection: null);
}

/// <summary>An input whose format is known.</summary>
internal interface IRecordSource
{
    /// <summary>The detected format, for the user.</summary>
    string Description { get; }

    /// <summary>About how many entries <see cref="Read"/> returns.</summary>
    long Count { get; }

    /// <summary>The first lines for a file of rejected lines, so that it can be imported once they are corrected.</summary>
    ReadOnlyMemory<byte> Heading => default;

    /// <summary>Reads from the beginning.</summary>
    IEnumerable<InputEntry> Read();

    /// <summary>Whether one of its records is of a kind that <see cref="ChangedIds"/> describes.</summary>
    bool MayHaveHadOtherId(InputEntry.Document document);
}
