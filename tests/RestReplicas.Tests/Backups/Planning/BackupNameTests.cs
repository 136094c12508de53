using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Tests.Backups.Planning;

public sealed class BackupNameTests
{
    private const string Id = "0123456789abcdef0123456789abcdef";

    [Theory]
    [InlineData("shop-20261221T030005Z-7.48213.db", "shop")]
    [InlineData("shop-20261221T030005Z-7.48213.db.gpg", "shop")]
    [InlineData("a-20261221T030005Z-1.1.db-20261222T030005Z-7.48213.db", "a-20261221T030005Z-1.1.db")]
    public void A_backup_file_name_round_trips_and_gives_its_cluster_name(string text, string cluster)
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
    public void Malformed_and_unrelated_file_names_do_not_parse_as_backup_names(string text) => Assert.Null(BackupName.Parse(text));

    [Fact]
    public void A_backup_name_ignores_fractions_of_a_second_and_equals_its_parsed_file_name()
    {
        var begun = new DateTime(2026, 12, 21, 3, 0, 5, 789, DateTimeKind.Utc);
        var name = new BackupName("shop", begun, new(new(7), 48213), IsEncrypted: false);
        Assert.Equal(name, BackupName.Parse("shop-20261221T030005Z-7.48213.db"));
    }

    /// <summary>These names are a file format: locations hold them for years.</summary>
    [Theory]
    [InlineData("backup_20261221T030005000Z_7.48213_20261221T030004123Z_5f3a09c1_documents_made", typeof(BackupRecord))]
    [InlineData("backup_20261221T030005000Z_1.1_20261221T030004123Z_plain_empty_found", typeof(BackupRecord))]
    [InlineData("constraints_20261221T030005000Z_7.48213_encrypted", typeof(ConstraintsRecord))]
    [InlineData("constraints_20261221T030005000Z_7.48213_plain", typeof(ConstraintsRecord))]
    [InlineData("log_102_5f3a09c1", typeof(LogRecord))]
    [InlineData($"origin_{Id}_7.48213_20261221T030004123Z", typeof(OriginRecord))]
    [InlineData($"replaces_{Id}_48213_20261221T030005000Z", typeof(ReplacesRecord))]
    [InlineData($"silent_{Id}_48213_20261221T030005000Z_2", typeof(InactivityRecord))]
    [InlineData("alive_20261221T030006000Z", typeof(HeartbeatRecord))]
    [InlineData("damaged_0123456789abcdef", typeof(DamagedRecord))]
    public void Backup_metadata_file_names_round_trip_and_randomly_altered_names_round_trip_or_are_rejected(string fact, Type type)
    {
        var name = $"records/shop/{Id}/{fact}";
        var record = CatalogRecord.Parse(name);
        Assert.IsType(type, record);
        Assert.Equal(name, record!.ToString());

        var random = new Random(1);
        for (var i = 0; i < 2000; i++)
        {
            var at = random.Next(name.Length);
            var changed = name.Remove(at, random.Next(2)).Insert(at, random.GetString("_/.09TZa -", random.Next(3)));
            Assert.Equal(changed, CatalogRecord.Parse(changed)?.ToString() ?? changed);
        }
    }

    [Fact]
    public void The_fingerprint_of_a_backup_key_never_changes() =>
        Assert.Equal("7d393c6b", BackupKey.Of("correct horse battery staple").Fingerprint);
}
