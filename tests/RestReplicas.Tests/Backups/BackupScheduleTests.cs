using Microsoft.Extensions.Logging.Abstractions;
using RestReplicas.Backups;
using RestReplicas.Recovery;
using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Snapshots;

namespace RestReplicas.Tests.Backups;

public sealed class BackupScheduleTests : BackupTest
{
    private const int Kept = 3;

    [Fact, Trait("Speed", "Slow")]
    public async Task Backups_go_on_through_a_failover_a_restart_and_a_snapshot_and_the_newest_is_restored()
    {
        var backups = Directory.CreateDirectory(Path.Combine(Folder, "backups")).FullName;
        using var store = BackupStores.Open(backups, new());
        (string, string)[] settings =
        [
            .. WebCluster.Patient, ("Writes:TimeLimit", "00:00:50"), ("Backups:To", backups), ("Backups:KeyFile", WriteKey("\n")), ("Backups:Every", "00:00:02"), ("Backups:Keep", $"{Kept}"),
            ("Replication:ReplaceAfter", "00:00:01"), ("Storage:LogWindowBytes", "65536"), ("Storage:LogBytes", "65536"),
            ("Logging:LogLevel:RestReplicas.Backups", "Information"), ("Logging:Console:LogLevel:Default", "None"),
        ];
        await using (var cluster = await WebCluster.Start(3, settings))
        {
            var leader = await cluster.Leader();
            await Contains(store, await Put(leader, "before"));

            var (lost, data) = (leader.Name, leader.Data.Root);
            await cluster.Kill(lost);
            leader = await cluster.Leader();
            await Contains(store, await Put(leader, "after"));

            Directory.Delete(data, recursive: true);
            for (var i = 0; i < 4; i++)
            {
                await Put(leader, $"large{i}", new string('x', 60_000)); // more than the log keeps
            }

            var returned = await cluster.Start(lost);
            var returning = returned.Record();
            await returned.CatchesUpWith(leader);
            Assert.True(returned.Node.Status.View.Base > 0, "it got a snapshot, and no whole log");
            await leader.Until(status => status.View.Configuration!.Voters.Any(voter => voter.Disk == returned.Node.Status.Disk));
            await cluster.Kill(cluster.Nodes.Single(node => node != returned && node != leader).Name);
            await Contains(store, await Put(leader, "last"));
            await Eventually.Holds(() => returning.Text.Contains("backup restreplicas-", StringComparison.Ordinal));
        }

        Assert.InRange((await store.List("restreplicas", Cancelled)).Count, 1, Kept + 2); // two nodes may have made one at the same time
        await RecoverCommand.Run(["--from", backups, "--data", Path.Combine(Folder, "n1"), "--name", "n1", "--force", $"--Backups:KeyFile={WriteKey("\r\n")}"]);
        var before = StoredBackup.NewestFirst(await store.List("restreplicas", Cancelled), DateTime.UtcNow)[0].Name;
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
    public async Task The_first_follower_makes_it_at_once_and_the_leader_only_if_no_other_did_for_an_hour()
    {
        await using var cluster = await WebCluster.Start(3, WebCluster.Patient);
        var leader = await cluster.Leader();
        var time = new StoppedClock();

        var follower = cluster.Nodes.Where(node => node != leader).MinBy(node => node.Name)!;
        await Schedule(follower, "followers", TimeSpan.Zero).Poll(Cancelled); // behind the leader, it leaves it to others
        Assert.Empty(Directory.GetFiles(Path.Combine(Folder, "followers")));
        await Schedule(follower, "followers", TimeSpan.FromMinutes(1)).Poll(Cancelled);
        Assert.Single(Directory.GetFiles(Path.Combine(Folder, "followers")));

        var last = Schedule(leader, "leaders", TimeSpan.Zero);
        foreach (var (minutes, backups) in ((int, int)[])[(0, 0), (59, 0), (1, 1), (0, 1)])
        {
            time.Now += TimeSpan.FromMinutes(minutes);
            await last.Poll(Cancelled);
            Assert.Equal(backups, Directory.GetFiles(Path.Combine(Folder, "leaders")).Length);
        }

        BackupSchedule Schedule(WebNode node, string folder, TimeSpan maxStaleness) => new(
            new() { To = Directory.CreateDirectory(Path.Combine(Folder, folder)).FullName },
            new(),
            node.Node,
            node.Services.GetRequiredService<BackupCreator>(),
            time,
            NullLogger<BackupSchedule>.Instance)
        {
            MaxStaleness = maxStaleness,
        };
    }

    [Fact]
    public async Task A_node_that_cannot_make_it_says_why_and_the_next_one_does()
    {
        await using var cluster = await WebCluster.Start(3, [.. WebCluster.Patient, ("Backups:To", Path.Combine(Folder, "later")), ("Backups:Every", "00:00:04")]);
        var leader = await cluster.Leader();
        var first = cluster.Nodes.Where(node => node != leader).MinBy(node => node.Name)!;
        await Warns(first, $"no directory '{Path.Combine(Folder, "later")}'");
        Assert.Equal(JsonValueKind.Null, (await Backup(first)).GetProperty("at").ValueKind);

        first.Data.FreeBytes = () => 0;
        Directory.CreateDirectory(Path.Combine(Folder, "later"));

        await Warns(first, "no room");
        await Eventually.Holds(async () => (await Backup(first)).GetProperty("at").ValueKind == JsonValueKind.String);
        await Eventually.Holds(() => first.Node.Status.Warnings.Count == 0);
        var metrics = (await first.Get("/metrics")).Text;
        Assert.Matches("\nrestreplicas_backup_failures_total [1-9]", metrics);
        Assert.Matches("\nrestreplicas_backup_success_timestamp_seconds [1-9][0-9]{9}\n", metrics);
        Assert.Contains("\nrestreplicas_backup_interval_seconds 4\n", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_place_that_does_not_answer_is_named_while_the_node_waits_for_it()
    {
        var secret = Write("secret", "secret");
        using var silent = new S3Answers(_ => null) { Stops = true };
        await using var node = await WebNode.StartAlone(
            Folder, ("Backups:To", "s3://backups"), ("Backups:S3Endpoint", silent.Url), ("Backups:S3AccessKey", "nodes"), ("Backups:S3SecretFile", secret), ("Backups:Every", "00:00:01"));
        await Warns(node, "s3://backups", "00:00:01");
    }

    [Fact]
    public async Task Only_backups_of_this_cluster_are_removed_and_only_when_a_newer_one_is_there()
    {
        string[] others = ["notes.txt", "other-20200101T000000Z-1.1.db", "restreplicas-eu-20200101T000000Z-1.1.db", "restreplicas.db"];
        string[] old = ["restreplicas-20200101T000000Z-1.1.db", "restreplicas-20990102T000000Z-1.2.db", "restreplicas-20200103T000000Z-9.999.db.gpg"];
        foreach (var name in others.Concat(old))
        {
            File.SetLastWriteTimeUtc(Write(name, name), DateTime.UtcNow.AddHours(-1));
        }

        await using (var writing = await WebNode.StartAlone(Path.Combine(Folder, "data")))
        {
            foreach (var id in old) // the new backup has more writes than the first two
            {
                (await writing.Put($"/v1/written/{id}", "{}")).Is(201);
            }
        }

        await using var node = await WebNode.StartAlone(Path.Combine(Folder, "data"), ("Backups:To", Folder), ("Backups:Keep", "2"));
        await Eventually.Holds(() => !old[..2].Any(name => File.Exists(Path.Combine(Folder, name))));

        var left = Directory.GetFiles(Folder).Select(Path.GetFileName).Except(others).Order(StringComparer.Ordinal).ToList();
        Assert.Equal([old[2], left[^1]], left); // the last is the new one; neither that of 2099 is newer, nor that of an earlier cluster, which had more writes
        Assert.Equal(left[^1], (await Backup(node)).GetProperty("name").GetString());
        Assert.All(others, name => Assert.True(File.Exists(Path.Combine(Folder, name))));
    }

    [Fact]
    public async Task A_restore_is_tried_now_and_then_and_while_that_fails_no_backup_is_removed()
    {
        await using var node = await WebNode.StartAlone(Path.Combine(Folder, "data"));
        var (time, backups) = (new StoppedClock(), Directory.CreateDirectory(Path.Combine(Folder, "backups")).FullName);
        using var schedule = new BackupSchedule(
            new() { To = backups, Keep = 1, KeyFile = WriteKey() }, new(), node.Node, node.Services.GetRequiredService<BackupCreator>(), time, NullLogger<BackupSchedule>.Instance);
        var written = node.Status.Applied;
        await schedule.Poll(Cancelled);
        var made = BackupName.Parse(Path.GetFileName(Assert.Single(Directory.GetFiles(backups))))!;
        Assert.Equal(new BackupName("restreplicas", time.Now.UtcDateTime, made.Position, IsEncrypted: true).ToString(), made.ToString());
        Assert.True(made.Position >= written && made.Position <= node.Status.Applied, "it has what was written");
        var tried = (await Backup(node)).GetProperty("checkedAt").GetDateTime();
        Assert.Equal(DateTime.UtcNow, tried, TimeSpan.FromMinutes(5));

        time.Now += TimeSpan.FromDays(5);
        node.Data.FreeBytes = () => Room(node) - 1;
        Assert.Contains("no room", (await Assert.ThrowsAsync<IOException>(() => schedule.Poll(Cancelled))).Message, StringComparison.Ordinal);
        node.Data.FreeBytes = () => Room(node);
        await schedule.Poll(Cancelled); // so soon, it does not try again
        Assert.Equal(made.ToString(), Path.GetFileName(Assert.Single(Directory.GetFiles(backups))));
        time.Now += TimeSpan.FromHours(1);
        await schedule.Poll(Cancelled);
        Assert.NotEqual(made.ToString(), Path.GetFileName(Assert.Single(Directory.GetFiles(backups))));
        Assert.Equal(tried, (await Backup(node)).GetProperty("checkedAt").GetDateTime());

        File.SetLastWriteTimeUtc(Path.Combine(node.Data.Root, "restored"), time.Now.UtcDateTime.AddYears(1)); // by a clock that was wrong
        time.Now += TimeSpan.FromDays(1);
        await schedule.Poll(Cancelled);
        tried = (await Backup(node)).GetProperty("checkedAt").GetDateTime();
        Assert.Equal(DateTime.UtcNow, tried, TimeSpan.FromMinutes(5));

        time.Now += TimeSpan.FromDays(2);
        var asked = 0;
        node.Data.FreeBytes = () => asked++ == 0 ? 1L << 40 : 0; // room for the backup, and none to read it back
        await schedule.Poll(Cancelled);
        await Warns(node, "restore restreplicas-", "no room");
        Assert.Equal(2, Directory.GetFiles(backups).Length);

        (time.Now, asked) = (time.Now.AddDays(1), 0);
        node.Data.FreeBytes = () =>
        {
            if (asked++ == 1) // the new backup is about to be read back
            {
                File.WriteAllText(Directory.GetFiles(backups).Max(StringComparer.Ordinal)!, "damaged");
            }

            return 1L << 40;
        };
        await schedule.Poll(Cancelled);
        await schedule.Poll(Cancelled); // it tells what it finds
        Assert.Equal((3, tried), (Directory.GetFiles(backups).Length, (await Backup(node)).GetProperty("checkedAt").GetDateTime()));

        time.Now += TimeSpan.FromDays(1);
        await schedule.Poll(Cancelled);
        await Eventually.Holds(() => node.Node.Status.Warnings.Count == 0);
        Assert.Single(Directory.GetFiles(backups));
        Assert.True((await Backup(node)).GetProperty("checkedAt").GetDateTime() > tried);
        Assert.Empty(Directory.GetFiles(node.Data.Snapshots));

        node.Node.ReportDamage("for a reason");
        await node.Until(status => status.Damage is not null);
        Assert.IsType<BackupCopy.Damaged>(await node.Services.GetRequiredService<BackupCreator>().Create(files: 1, Cancelled));

        // For the copy, and for it again, encrypted.
        static long Room(WebNode node)
        {
            using var connection = SqliteConnections.OpenReader(node.Data.Database);
            return (2 * CopySize.WithoutHistory(connection)) + node.Services.GetRequiredService<StorageOptions>().Reserve;
        }
    }

    /// <summary>Each day is a node's whole life. On one of them there was none.</summary>
    [Fact]
    public async Task A_week_leaves_one_backup_of_each_of_the_last_days_with_all_that_was_written_until_then()
    {
        await using var node = await WebNode.StartAlone(Path.Combine(Folder, "data"));
        var (time, backups) = (new StoppedClock(), Directory.CreateDirectory(Path.Combine(Folder, "backups")).FullName);
        List<(DateTimeOffset Day, Position Written)> days = [];
        for (var day = new DateTimeOffset(2026, 12, 21, 0, 30, 0, TimeSpan.Zero); day.Day < 29; day = day.AddDays(1))
        {
            var written = await Put(node, $"{day.Day}");
            if (day.Day == 25)
            {
                continue;
            }

            var entries = node.Node.Store!.ReadEntries(days.LastOrDefault().Written.Index + 1, written.Index, 1 << 20);
            days.Add((day, written));
            var log = Path.Combine(backups, $"{new LogFile("restreplicas", $"{node.Status.View.Configuration!.Cluster}", entries[0].Index, written, day.UtcDateTime, IsEncrypted: false)}");
            Directory.CreateDirectory(Path.GetDirectoryName(log)!);
            await File.WriteAllBytesAsync(log, LogFile.Encode(entries, key: null, Cancelled), Cancelled);
            using var schedule = new BackupSchedule(
                new() { To = backups, Keep = 3 }, new(), node.Node, node.Services.GetRequiredService<BackupCreator>(), time, NullLogger<BackupSchedule>.Instance);
            foreach (var hours in (int[])[0, 5, 23])
            {
                time.Now = day.AddHours(hours);
                await schedule.Poll(Cancelled);
                var kept = Directory.GetFiles(backups).Order(StringComparer.Ordinal).Select(file => BackupName.Parse(Path.GetFileName(file))!).ToList();
                Assert.Equal(days.TakeLast(3).Select(last => last.Day.UtcDateTime), kept.Select(backup => backup.At));
                Assert.All(kept.Zip(days.TakeLast(3)), pair => Assert.True(pair.First.Position >= pair.Second.Written));
                var logs = Directory.GetFiles(Path.GetDirectoryName(log)!).Select(file => LogFile.Parse(Path.GetRelativePath(backups, file))!.Last);
                Assert.Equal(days.Select(one => one.Written).Where(last => last >= kept[0].Position), logs.Order());
            }
        }
    }

    [Theory]
    [InlineData("n1", 0)]
    [InlineData("n3", 1)]
    [InlineData("n4", 2)] // has no vote yet
    public void Followers_come_in_the_order_of_their_names(string name, int turn) =>
        Assert.Equal(turn, BackupSchedule.TurnOf(new(default, new(name), Views.Disk, null!, Views.Following(1, 1) with { Leader = new("n2") }, default, null, Draining: false, [])));

    [Theory]
    [InlineData("absent")]
    [InlineData("short")]
    public async Task A_node_does_not_start_without_its_key(string file)
    {
        Write("short", "123456789012345\nand more");
        var refusal = await Assert.ThrowsAsync<StartupException>(() => WebNode.StartAlone(Folder, ("Backups:To", Folder), ("Backups:KeyFile", Path.Combine(Folder, file))));
        Assert.Contains($"'{Path.Combine(Folder, file)}'", refusal.Message, StringComparison.Ordinal);
    }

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

    private static Task Warns(WebNode node, params string[] facts) => Eventually.Holds(() => node.Node.Status.Warnings.Any(warning => warning.Names(facts)));
}
