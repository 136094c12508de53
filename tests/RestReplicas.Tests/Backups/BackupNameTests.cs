using RestReplicas.Backups;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Tests.Backups;

public sealed class BackupNameTests
{
    private const string Id = "0123456789abcdef0123456789abcdef";

    [Theory]
    [InlineData("shop-20261221T030005Z-7.48213.db", "shop")]
    [InlineData("shop-20261221T030005Z-7.48213.db.gpg", "shop")]
    [InlineData("a-20261221T030005Z-1.1.db-20261222T030005Z-7.48213.db", "a-20261221T030005Z-1.1.db")]
    public void A_name_says_whose_backup_it_is_and_is_written_as_it_was_read(string text, string cluster)
    {
        var name = BackupName.Parse(text);

        Assert.Equal(cluster, name?.Cluster);
        Assert.Equal(text, name!.ToString());
    }

    [Theory]
    [InlineData("shop-20261221T030005Z-7.48213.db.part")]
    [InlineData("shop-20261221T030005Z-7.48213.db\n")]
    [InlineData("shop-20261221T030005Z-07.48213.db")]
    [InlineData("shop-20261321T030005Z-7.48213.db")]
    [InlineData("n2-7.48213.db")]
    [InlineData("notes.txt")]
    public void Other_files_are_no_backups(string text) => Assert.Null(BackupName.Parse(text));

    [Fact]
    public void A_name_equals_the_one_that_is_listed_although_clocks_have_fractions_of_a_second()
    {
        var begun = new DateTime(2026, 12, 21, 3, 0, 5, 789, DateTimeKind.Utc);
        var name = new BackupName("shop", begun, new(new(7), 48213), IsEncrypted: false);
        Assert.Equal(name, BackupName.Parse("shop-20261221T030005Z-7.48213.db"));
    }

    /// <summary>These names are a file format: places hold them for years.</summary>
    [Theory]
    [InlineData("backup_20261221T030005000Z_7.48213_20261221T030004123Z_5f3a09c1_documents_made", typeof(BackupRecord))]
    [InlineData("backup_20261221T030005000Z_1.1_20261221T030004123Z_plain_empty_found", typeof(BackupRecord))]
    [InlineData("log_102_5f3a09c1", typeof(LogRecord))]
    [InlineData($"origin_{Id}_7.48213_20261221T030004123Z", typeof(OriginRecord))]
    [InlineData($"replaces_{Id}_48213_20261221T030005000Z", typeof(ReplacesRecord))]
    [InlineData($"silent_{Id}_48213_20261221T030005000Z_2", typeof(SilentRecord))]
    [InlineData("alive_20261221T030006000Z", typeof(AliveRecord))]
    [InlineData("damaged_0123456789abcdef", typeof(DamagedRecord))]
    public void A_record_is_read_from_its_name_and_a_changed_name_is_another_record_or_none(string fact, Type type)
    {
        var name = $"records/shop/{Id}/{fact}";
        var record = PlaceRecord.Parse(name);
        Assert.IsType(type, record);
        Assert.Equal(name, record!.ToString());

        var random = new Random(1);
        for (var i = 0; i < 2000; i++)
        {
            var at = random.Next(name.Length);
            var changed = name.Remove(at, random.Next(2)).Insert(at, random.GetString("_/.09TZa -", random.Next(3)));
            Assert.Equal(changed, PlaceRecord.Parse(changed)?.ToString() ?? changed);
        }
    }

    [Fact]
    public void A_key_has_the_same_fingerprint_in_every_release() =>
        Assert.Equal("7d393c6b", BackupKey.Of("correct horse battery staple").Fingerprint);
}
