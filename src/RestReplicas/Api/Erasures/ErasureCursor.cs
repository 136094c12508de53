using RestReplicas.Api.Queries.Requests;
using RestReplicas.Documents.Erasures;

namespace RestReplicas.Api.Erasures;

/// <summary>The place at which an erasure continues.</summary>
/// <param name="Record">The erasure's record, which may have come further; null if it has none.</param>
internal sealed record ErasureCursor(ErasurePlace Place, RecordMark? Record)
{
    public static readonly ErasureCursor Start = new(ErasurePlace.Start, Record: null);

    /// <summary>Also true of the cursor after a first step of unknown outcome, whose record only the key can lead to.</summary>
    public bool IsAtStart => Record is null && Place.Position == Start.Place.Position;

    /// <summary>Returns null if the text is not a cursor of this query.</summary>
    public static ErasureCursor? Read(string text, ReadOnlySpan<byte> queryKey) => Cursor.Open(
        text, queryKey, packed => new ErasureCursor(ErasurePlace.Read(packed), packed.AtEnd ? null : BulkCodec.ReadMark(packed)));

    public string Write(ReadOnlySpan<byte> queryKey)
    {
        var packed = new ByteWriter();
        Place.Write(packed);
        if (Record is not null)
        {
            BulkCodec.Write(packed, Record);
        }

        return Cursor.Seal(packed, queryKey);
    }
}
