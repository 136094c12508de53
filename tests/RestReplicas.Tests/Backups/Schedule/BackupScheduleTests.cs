using RestReplicas.Backups;
using RestReplicas.Backups.Files;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;
using RestReplicas.Tests.Backups.Locations;

namespace RestReplicas.Tests.Backups.Schedule;

[Tier(Tier.Full)]
public sealed class BackupScheduleTests : BackupTest
{
    private const int Kept = 3;

    [Fact]
    public async Task Other_nodes_see_a_running_backup_until_it_is_stored()
    {
        await using var cluster = await WebCluster.Start(2, WebCluster.LongTimeouts);
        var maker = await cluster.Follower();
        var other = Of(await cluster.Leader());
        maker.Backups.Newest = new(Name: null, At: null);

        using (await Of(maker).CopyState(other.ReadKey(), Cancelled))
        {
            await Eventually.Holds(() => other.IsBackupRunningElsewhere(Cancelled));
        }

        Assert.False(await other.IsBackupRunningElsewhere(Cancelled));

        static BackupNode Of(WebNode node) =>
            new(new(), node.Node, node.Backups, node.Services.GetRequiredService<BackupCreator>(), node.Data, node.Reader);
    }

    [Fact]
    public async Task A_backup_whose_copy_hangs_stops_counting_as_running()
    {
        await using var node = await WebNode.StartAlone(Folder);
        var creator = node.Services.GetRequiredService<BackupCreator>();
        var options = new BackupOptions { Every = TimeSpan.FromSeconds(2) };
        var backups = new BackupNode(options, node.Node, node.Backups, creator, node.Data, node.Reader);
        node.Backups.Newest = new(Name: null, At: null);
        using var held = new HeldCopy(node.Data);
        var copying = backups.CopyState(backups.ReadKey(), Cancelled);
        await held.Reached;

        await Eventually.Holds(() => node.Reporter.Describe().Backup!.Running is null);

        held.Dispose();
        (await copying).Dispose();
    }

    [Fact, Tier(Tier.Extended)]
    public async Task Backups_continue_through_failover_restart_and_snapshot_install_and_the_newest_is_restored()
    {
        var backups = Directory.CreateDirectory(Path.Combine(Folder, "backups")).FullName;
        using var store = BackupStores.Open(backups, new());
        var every = TimeSpan.FromSeconds(2);
        (string, string)[] settings =
        [
            .. WebCluster.LongTimeouts, ("Writes:TimeLimit", "00:00:50"), ("Backups:To", backups), ("Backups:KeyFile", WriteKey("\n")),
            ("Backups:Every", $"{every}"), ("Backups:Keep", $"{Kept}"), WebNode.ReplacesSlowLeader,
            ("Replication:ReplaceAfter", "00:00:01"), ("Storage:LogWindowBytes", "65536"), ("Storage:LogBytes", "65536"),
            ("Logging:LogLevel:RestReplicas.Backups", "Information"), ("Logging:Console:LogLevel:Default", "None"),
        ];
        await using (var cluster = await WebCluster.Start(3, settings))
        {
            await Contains(store, await Put(cluster, "before"));

            var leader = await cluster.Leader();
            var (lost, data) = (leader.Name, leader.Data.Root);
            await cluster.Kill(lost);
            await Contains(store, await Put(cluster, "after"));

            Directory.Delete(data, recursive: true);
            for (var i = 0; i < 4; i++)
            {
                await Put(cluster, $"large{i}", new string('x', 60_000)); // more than the log keeps
            }

            leader = await cluster.Leader();
            var returned = await cluster.Start(lost);
            var returning = returned.CaptureLog();
            await returned.CatchesUpWith(leader);
            Assert.True(returned.Node.Status.View.Base > 0, "it got a snapshot, and no whole log");
            await leader.Until(status => status.View.Configuration!.Voters.Any(voter => voter.Disk == returned.Node.Status.Disk));
            await cluster.Kill(cluster.Nodes.Single(node => node != returned && node != leader).Name);
            await Contains(store, await Put(cluster, "last"));
            await Eventually.Holds(() => returning.Text.Contains("backup restreplicas-", StringComparison.Ordinal));

            // Backups:Keep counts periods. If a backup takes longer than a turn, its period has one of each node.
            await Eventually.Holds(async () =>
                (await store.List("restreplicas", Cancelled)).DistinctBy(backup => backup.Name.Period(every)).Count() is >= 1 and <= Kept);
        }

        await ServerCommands.Recover(["--from", backups, "--data", Path.Combine(Folder, "n1"), "--name", "n1", "--force", $"--Backups:KeyFile={WriteKey("\r\n")}"]);
        var before = (await store.List("restreplicas", Cancelled)).MaxBy(backup => backup.Name.Position)!.Name;
        await using var restored = await WebNode.StartAlone(Folder, settings);
        await Warns(restored, "gpg", "key'");
        foreach (var id in (string[])["before", "after", "large3", "last"])
        {
            (await restored.Get($"/v1/things/{id}")).Is(200);
        }

        await Eventually.Holds(
            async () => (await restored.Get("/cluster")).Json.GetProperty("nodes")[0].GetProperty("backup").GetProperty("name").GetString() is { } name
                && BackupName.Parse(name)!.Position > before.Position);
    }

    [Fact]
    public async Task A_node_that_cannot_make_a_backup_warns_with_the_reason_and_another_node_makes_it()
    {
        await using var cluster = await WebCluster.Start(
            3,
            WebNode.KeepsLeading,
            ("Backups:To", Path.Combine(Folder, "later")),
            ("Backups:GuardBootstrap", "false"),
            ("Backups:Every", "00:00:04"),
            ("Backups:LogEvery", "00:00:00.2"));
        var leader = await cluster.Leader();
        var first = cluster.Nodes.Where(node => node != leader).MinBy(node => node.Name)!;
        await Warns(first, $"no directory '{Path.Combine(Folder, "later")}'");
        Assert.Equal(JsonValueKind.Null, (await Backup(first)).GetProperty("at").ValueKind);

        first.Data.Copies.FreeBytes = () => 0;
        Directory.CreateDirectory(Path.Combine(Folder, "later"));

        await Warns(first, "no space");
        await Eventually.Holds(async () => (await Backup(first)).GetProperty("at").ValueKind == JsonValueKind.String);
        await Eventually.Holds(() => WarningsOf(first).Count == 0);
        var metrics = (await first.Get("/metrics")).Text;
        Assert.Matches("\nrestreplicas_backup_failures_total [1-9]", metrics);
        Assert.Matches("\nrestreplicas_backup_success_timestamp_seconds [1-9][0-9]{9}\n", metrics);
        Assert.Contains("\nrestreplicas_backup_interval_seconds 4\n", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_warns_about_an_unresponsive_backup_location_while_it_waits()
    {
        var secret = Write("secret", "secret");
        using var silent = new S3Responses(_ => null) { Stops = true };
        await using var node = await WebNode.StartAlone(
            Folder, ("Backups:GuardBootstrap", "false"),
            ("Backups:To", "s3://backups"), ("Backups:S3Endpoint", silent.Url), ("Backups:S3AccessKey", "nodes"), ("Backups:S3SecretFile", secret), ("Backups:Every", "00:00:01"));
        await Warns(node, "s3://backups", "00:00:01");
    }

    [Fact]
    public async Task Retention_removes_an_old_backup_without_metadata_only_if_its_content_belongs_to_the_nodes_own_cluster()
    {
        string[] others = ["notes.txt", "other-20200101T000000Z-1.1.db", "restreplicas-eu-20200101T000000Z-1.1.db", "restreplicas.db"];
        Array.ForEach(others, name => Write(name, name));
        var unreadable = Write("restreplicas-20200101T000000Z-1.1.db", "damaged");
        var foreign = await StoreBackups("foreign", 2);
        var own = await StoreBackups("own", 3, 4);

        await using var node = await WebNode.StartAlone(Path.Combine(Folder, "own"), ("Backups:To", Folder), ("Backups:Keep", "2"));
        await Eventually.Holds(() => !File.Exists(own[0]));

        string[] kept = [unreadable, foreign[0], own[1], Path.Combine(Folder, (await Backup(node)).GetProperty("name").GetString()!)];
        Assert.Equal(kept.Concat(others.Select(name => Path.Combine(Folder, name))).Order(), Directory.GetFiles(Folder).Order());
        await Warns(node, "cannot tell which cluster", Path.GetFileName(unreadable));

        // Stores backups as release a5aa2d1 does, on some days of January 2020.
        async Task<List<string>> StoreBackups(string data, params int[] days)
        {
            await using var writer = await WebNode.StartAlone(Path.Combine(Folder, data));
            var files = new List<string>();
            foreach (var day in days)
            {
                await Put(writer, $"{day}");
                var copy = (BackupCopy.Made)await writer.Services.GetRequiredService<BackupCreator>().Create(files: 1, Cancelled);
                files.Add(Path.Combine(Folder, $"restreplicas-2020010{day}T000000Z-{copy.At}.db"));
                File.Move(copy.File, files[^1]);
            }

            return files;
        }
    }

    [Fact]
    public async Task The_periodic_restore_check_reports_its_time_and_warns_about_corrupt_log_files()
    {
        var location = Directory.CreateDirectory(Path.Combine(Folder, "backups")).FullName;
        (string, string)[] settings =
        [
            ("Backups:To", location), ("Backups:KeyFile", WriteKey()), ("Backups:Every", "00:00:01"), ("Backups:CheckEvery", "00:00:01"),
            ("Backups:LogEvery", "00:00:00.1"),
        ];
        await using var node = await WebNode.StartAlone(Folder, settings);
        await Eventually.Holds(() => node.Backups.Newest?.CheckedAt is not null);
        Assert.Equal(DateTime.UtcNow, (await Backup(node)).GetProperty("checkedAt").GetDateTime(), TimeSpan.FromMinutes(5));

        await Eventually.Holds(async () =>
        {
            await node.Write("a");
            foreach (var file in Directory.EnumerateFiles(location, "*.log.gpg", SearchOption.AllDirectories))
            {
                await File.WriteAllTextAsync(file, "destroyed", Cancelled);
            }

            return node.Status.Warnings.Any(warning => warning.ContainsAll(["not the log after", ".log.gpg cannot be read"]));
        });
    }

    [Fact]
    public async Task A_node_with_a_damaged_state_makes_no_backup()
    {
        await using var node = await WebNode.StartAlone(Folder);
        node.Node.ReportDamage(new("for a reason"));
        await node.Until(status => status.Damage is not null);
        Assert.IsType<BackupCopy.Damaged>(await node.Services.GetRequiredService<BackupCreator>().Create(files: 1, Cancelled));
    }

    [Theory]
    [InlineData("n1", 0)]
    [InlineData("n3", 1)]
    [InlineData("n4", 2)] // has no vote yet
    public void Followers_take_backup_turns_in_name_order_and_learners_come_after_them(string name, int turn)
    {
        var view = Views.Following(1, 1) with { Leader = new("n2") };
        Assert.Equal(turn, BackupNode.TurnOf(new(default, new(name), Views.Disk, null!, view, default, null, Draining: false, [])));
    }

    [Theory]
    [InlineData("absent", "Backups:KeyFile names no file")]
    [InlineData("short", "short' must be a secret")]
    public async Task A_node_does_not_start_if_its_backup_key_file_is_missing_or_the_key_is_too_short(string file, string reason)
    {
        Write("short", "123456789012345\nand more");
        var refusal = await Assert.ThrowsAsync<StartupException>(() => WebNode.StartAlone(Folder, ("Backups:To", Folder), ("Backups:KeyFile", Path.Combine(Folder, file))));
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>Writes to the current leader: backups keep all nodes busy, and a slow leader hands over.</summary>
    private static async Task<Position> Put(WebCluster cluster, string id, string text = "") => await Put(await cluster.Leader(), id, text);

    private static async Task<Position> Put(WebNode leader, string id, string text = "")
    {
        var answer = (await leader.Put($"/v1/things/{id}", $$"""{"text":"{{text}}"}""")).Is(201);
        Assert.True(Position.TryParse(answer["Replica-Position"], out var position));
        return position;
    }

    private static Task Contains(IBackupStore store, Position written) =>
        Eventually.Holds(async () => (await store.List("restreplicas", Cancelled)).Any(backup => backup.Name.Position >= written));

    private static async Task<JsonElement> Backup(WebNode node) =>
        (await node.Get("/cluster")).Json.GetProperty("nodes").EnumerateArray()
            .Single(other => other.GetProperty("name").GetString() == node.Name).GetProperty("backup");

    private static Task Warns(WebNode node, params string[] facts) =>
        Eventually.Holds(() => node.Node.Status.Warnings.Any(warning => warning.ContainsAll(facts)));
}
