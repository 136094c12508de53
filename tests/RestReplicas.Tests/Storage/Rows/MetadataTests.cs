using Microsoft.Data.Sqlite;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Tests.Storage.Rows;

public sealed class MetadataTests
{
    private const string Hash = "00000000000000000000000000000007";

    [Fact]
    public void Row_metadata_without_extended_fields_is_encoded_as_in_earlier_releases()
    {
        Assert.Equal(Hash, Hex(new() { Hash = 7 }));
        Assert.Equal(Hash + "0000000000000009", Hex(new() { Hash = 7, ExpiresAt = 9 }));
        Assert.Equal(Hash + "0000000000000000" + "0102030405060708", Hex(new() { Hash = 7, Trail = [1, 2, 3, 4, 5, 6, 7, 8] }));
    }

    [Fact]
    public void The_encoding_of_extended_row_metadata_never_changes()
    {
        Assert.Equal(Hash + "82" + "0161", Hex(new() { Hash = 7, Author = "a"u8 }));
        Assert.Equal(
            Hash + "8F" + "0000000000000009" + "0161" + "0000000000000005" + "0162" + "01",
            Hex(new() { Hash = 7, ExpiresAt = 9, Author = "a"u8, LastChange = 5, DeletedBy = "b"u8, HasExpired = true, Trail = [1] }));
    }

    [Fact]
    public void Row_metadata_round_trips_and_parsing_damaged_bytes_does_not_throw()
    {
        var random = new Random(1);
        for (var round = 0; round < 300; round++)
        {
            long? lastChange = random.Next(2) == 0 ? random.NextInt64() : null;
            var written = new DocumentRow.Metadata
            {
                Hash = (UInt128)random.NextInt64(1, long.MaxValue),
                ExpiresAt = random.Next(2) == 0 ? random.NextInt64(1, long.MaxValue) : null,
                Author = Bytes(random, random.Next(2) * random.Next(256)),
                LastChange = lastChange,
                DeletedBy = Bytes(random, lastChange is null ? 0 : random.Next(256)),
                HasExpired = lastChange is not null && random.Next(2) == 0,
                IsIdReused = random.Next(4) == 0,
                Trail = Bytes(random, 8 * random.Next(4)),
            };
            var blob = Convert.FromHexString(Hex(written));
            Assert.Equal(Describe(written), Describe(DocumentRow.Metadata.Parse(blob)));

            blob[random.Next(blob.Length)] = (byte)random.Next();
            var cut = DocumentRow.Metadata.Parse(blob.AsSpan(0, random.Next(blob.Length + 1)));
            Assert.InRange(cut.Trail.Length, 0, blob.Length);
        }
    }

    private static byte[] Bytes(Random random, int count)
    {
        var bytes = new byte[count];
        random.NextBytes(bytes);
        return bytes;
    }

    private static string Describe(DocumentRow.Metadata metadata) =>
        $"{metadata.Hash} {metadata.ExpiresAt} {Convert.ToHexString(metadata.Author)} {metadata.LastChange} {metadata.HasExpired} "
        + $"{metadata.IsIdReused} {Convert.ToHexString(metadata.DeletedBy)} {Convert.ToHexString(metadata.Trail)}";

    private static string Hex(DocumentRow.Metadata metadata)
    {
        using var connection = new SqliteConnection("Data Source=:memory:");
        connection.Open();
        using var select = new SqliteStatement(connection, "SELECT hex(?1)");
        metadata.BindTo(select, 1).Step();
        return select.Text(0);
    }
}
