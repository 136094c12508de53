using RestReplicas.Backups.Restore;
using RestReplicas.Configuration.Loading;
using RestReplicas.Tests.Backups.Locations;

namespace RestReplicas.Tests.Backups.Restore;

/// <summary>What <c>recover --from</c> takes, and what it says if it cannot.</summary>
[Collection(SharedCeph.Name)]
[Tier(Tier.Full)]
public sealed class RestoreSourceTests(CephServer ceph) : RestoreTest(ceph)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_named_backup_is_restored_without_the_log_unless_a_later_time_is_given(bool isBucket)
    {
        var settings = Settings(isBucket);
        var backup = await FirstBackupThenWrite(settings, "a");
        string[] named = ["--from", $"{settings[0].Value}/{backup}"];

        Assert.Equal("", await RestoredIds(settings, named));
        Assert.Equal("a", await RestoredIds(settings, [.. named, "--at", "2999-01-01"]));
        Assert.Contains("no earlier time", await Refusal(settings, [.. named, "--at", "2020-01-01"]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restore_with_an_unusable_source_key_time_or_cluster_id_fails_with_advice_and_leaves_no_data()
    {
        var settings = Settings();
        Assert.Contains("Check that its disk is mounted", await Refusal(settings), StringComparison.Ordinal);

        var file = Path.Combine(settings[0].Value, await FirstBackupThenWrite(settings, "a"));
        Assert.Matches("'other'.* --Cluster:Name .* --of NAME", await Refusal(settings, "--of", "other"));
        Assert.Contains("--Backups:KeyFile=FILE", await Refusal(settings[..1]), StringComparison.Ordinal);
        var wrong = $"--Backups:KeyFile={Write("other", "wrong horse battery staple")}";
        Assert.Contains("another key", await Refusal(settings[..1], wrong), StringComparison.Ordinal);
        Assert.Contains("The oldest backup is", await Refusal(settings, "--at", "2020-01-01"), StringComparison.Ordinal);
        Assert.Contains("--line takes one of these", await Refusal(settings, "--line", $"{Guid.NewGuid():N}"), StringComparison.Ordinal);

        var localTime = DateTime.UtcNow.AddHours(1).ToString("s", CultureInfo.InvariantCulture);
        Assert.Matches("is in the future.*add your offset", await Refusal(settings, "--at", localTime));

        await File.WriteAllBytesAsync(file, (await File.ReadAllBytesAsync(file, Cancelled))[..^3], Cancelled);
        Assert.Contains("end is missing", await Refusal(settings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("2026-12-22 18:26:30 UTC")]
    [InlineData("2026-12-22 18:26:30.000 UTC")]
    [InlineData("1797963990.0001")]
    [InlineData("20261222T182630Z")]
    [InlineData("20261222T182630000Z")]
    [InlineData("2026-12-22T19:26:30+01:00")]
    public void The_at_option_accepts_the_time_formats_of_messages_and_file_names(string at)
    {
        var target = RestoreArguments.ReadTarget(at, isTerm: _ => false);
        Assert.Equal(new DateTime(2026, 12, 22, 18, 26, 30, DateTimeKind.Utc), target.Time);
    }

    [Fact]
    public async Task A_restore_fails_if_the_log_folder_cannot_be_listed()
    {
        var settings = Settings();
        await FirstBackupThenWrite(settings, "a");
        var log = Path.Combine(settings[0].Value, "log");
        Directory.Delete(log, recursive: true);
        await File.WriteAllTextAsync(log, "a file in its place", Cancelled);

        Assert.Contains(log, await Refusal(settings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_backup_whose_archived_log_is_missing_is_restored_and_reported_as_incomplete()
    {
        var settings = Settings();
        await FirstBackupThenWrite(settings, "a");
        var at = $"{DateTime.UtcNow:O}";

        Directory.Delete(Path.Combine(settings[0].Value, "log"), recursive: true);
        Assert.Contains("all its files are gone", (await Recover(settings)).Plan.Missing, StringComparison.Ordinal);

        // A copy of the backups alone has no sign of a log.
        Directory.Delete(Path.Combine(settings[0].Value, "records"), recursive: true);
        var backup = Directory.GetFiles(settings[0].Value).Single();
        File.Move(backup, Regex.Replace(backup, "[0-9]{8}T[0-9]{6}Z", "20200101T000000Z"));
        Assert.Equal(0, await ServerCommands.Recover(Arguments(settings)));
        Assert.Contains("no log after the backup", (await Recover(settings, "--at", at)).Plan.Missing, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(8192)]
    public async Task A_restore_falls_back_to_an_older_backup_and_the_log_if_newer_backups_are_damaged(int damagedFrom)
    {
        (string Key, string Value)[] settings = [Settings()[0], ("Backups:LogEvery", "00:00:00.2"), ("Backups:Every", "00:00:01")];
        await using (var node = await WebNode.StartAlone(Folder, settings))
        {
            await IsLogged(node);
            await Write(node, "a");
            await Eventually.Holds(() => node.Backups.Newest!.Name!.EndsWith($"-{node.Status.Applied}.db", StringComparison.Ordinal));
        }

        var backups = Directory.GetFiles(settings[0].Value, "*.db").Order(StringComparer.Ordinal).ToList();
        foreach (var backup in backups.Skip(1))
        {
            var content = await File.ReadAllBytesAsync(backup, Cancelled);
            content.AsSpan(damagedFrom).Fill(0x55);
            await File.WriteAllBytesAsync(backup, content, Cancelled);
        }

        Assert.Equal("a", await RestoredIds(settings));
    }

    /// <returns>The name of the backup.</returns>
    private async Task<string> FirstBackupThenWrite((string Key, string Value)[] settings, string id)
    {
        await using var node = await WebNode.StartAlone(Folder, [.. settings, ("Backups:Every", "366.00:00:00")]);
        await IsLogged(node);
        await Write(node, id);
        return node.Backups.Newest!.Name!;
    }
}
