using RestReplicas.Api.Queries.Requests;

namespace RestReplicas.Api.Erasures;

/// <summary>The place at which an erasure continues. It carries the nodes that were missed, so that the last response names all.</summary>
internal sealed record ErasureCursor(VersionPosition Position, bool HasMatched, IReadOnlyCollection<string> Unsearched)
{
    public static readonly ErasureCursor Start = new(VersionPosition.Start, HasMatched: false, Unsearched: []);

    /// <summary>Returns null if the text is not a cursor of this query.</summary>
    public static ErasureCursor? Read(string text, ReadOnlySpan<byte> queryKey) => Cursor.Open(text, queryKey, packed =>
    {
        var id = packed.Flag() ? packed.Text() : null;
        var position = new VersionPosition(id, packed.Natural());
        return new ErasureCursor(position, packed.Flag(), packed.Text().Split(' ', StringSplitOptions.RemoveEmptyEntries));
    });

    public string Write(ReadOnlySpan<byte> queryKey)
    {
        var packed = new ByteWriter();
        packed.Flag(Position.Id is not null);
        if (Position.Id is { } id)
        {
            packed.Text(id);
        }

        packed.Long(Position.Index);
        packed.Flag(HasMatched);
        packed.Text(string.Join(' ', Unsearched));
        return Cursor.Seal(packed, queryKey);
    }
}
