namespace RestReplicas.Documents.Erasures;

/// <summary>Where an erasure continues. Its cursors and its record store the same bytes.</summary>
/// <param name="Position">The position up to which all matches are erased.</param>
/// <param name="HasMatched">Whether a match was erased. The filters are then judged no more.</param>
/// <param name="Unsearched">The nodes that have missed a part of the search, so that the last response names all.</param>
public sealed record ErasurePlace(VersionPosition Position, bool HasMatched, IReadOnlyCollection<string> Unsearched)
{
    public static readonly ErasurePlace Start = new(VersionPosition.Start, HasMatched: false, Unsearched: []);

    internal static ErasurePlace Read(ByteReader packed)
    {
        var id = packed.Flag() ? packed.Text() : null;
        var position = new VersionPosition(id, packed.Natural());
        return new ErasurePlace(position, packed.Flag(), packed.Text().Split(' ', StringSplitOptions.RemoveEmptyEntries));
    }

    internal void Write(ByteWriter packed)
    {
        packed.Flag(Position.Id is not null);
        if (Position.Id is { } id)
        {
            packed.Text(id);
        }

        packed.Long(Position.Index);
        packed.Flag(HasMatched);
        packed.Text(string.Join(' ', Unsearched));
    }
}
