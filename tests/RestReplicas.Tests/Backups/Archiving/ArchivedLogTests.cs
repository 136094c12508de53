using RestReplicas.Backups.Archiving;
using RestReplicas.Configuration.Loading;
using RestReplicas.Tests.Backups.Locations;
using RestReplicas.Tests.Backups.Restore;

namespace RestReplicas.Tests.Backups.Archiving;

/// <summary>What <c>recover</c> makes of the backups and the log beside them.</summary>
[Collection(SharedCeph.Name)]
[Tier(Tier.Full)]
public sealed class ArchivedLogTests(CephServer ceph) : RestoreTest(ceph)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task After_a_point_in_time_restore_later_restores_use_the_restored_clusters_history_by_default(bool isBucket)
    {
        (string, string)[] settings = Settings(isBucket);
        DateTimeOffset before;
        Digest? digest;
        string first;
        await using (var node = await WebNode.StartAlone(Folder, settings))
        {
            first = $"{node.Status.View.Configuration!.Cluster}";
            await Eventually.Holds(() => node.Backups.Newest?.At is not null);
            await node.Write("a", "1");
            await node.Write("b", "2");
            (before, digest) = (await Pause(), node.Status.Digest.Digest);
            (await node.Send("DELETE", "/v1/things?all=true")).Is(200);
            await node.Write("c", "3");
            await IsLogged(node);
        }

        await using (var mistaken = await Look(settings))
        {
            Assert.Equal((null, null, "3"), (mistaken.Body("a"), mistaken.Body("b"), mistaken.Body("c")));
        }

        await using (var node = await Restore(settings, "--at", $"{before:O}"))
        {
            Assert.Equal(digest, node.Status.Digest.Digest);
            await node.Write("d", "4");
            await IsLogged(node);
        }

        await using (var node = await Restore(settings))
        {
            Assert.Equal(("1", null, "4"), (node.Body("a"), node.Body("c"), node.Body("d")));
        }

        await using var other = await Restore(settings, "--line", first);
        Assert.Equal((null, "3", null), (other.Body("a"), other.Body("c"), other.Body("d")));
    }

    [Theory]
    [InlineData("missing", "The entries 3 to 3 are in no log file.")]
    [InlineData("unfinished", "The entries 3 to 3 are in no log file.")]
    [InlineData("cut", ".log.gpg cannot be read: Its end is missing.")]
    [InlineData("damaged", ".log.gpg cannot be read: It is damaged.")]
    public async Task A_restore_stops_at_a_missing_or_damaged_log_file_reports_it_and_exits_with_3(string fault, string reason)
    {
        var settings = Settings(isBucket: false);
        await using (var node = await WebNode.StartAlone(Folder, settings))
        {
            await Eventually.Holds(() => node.Backups.Newest?.At is not null);
            await IsLogged(node);
            foreach (var id in (string[])["a", "b", "c", "d"])
            {
                await node.Write(id);
                await IsLogged(node);
            }
        }

        // The entry 3 is the last of one file, and the first of the next.
        foreach (var pattern in (string[])["*2-1.3-*", "*3-1.4-*"])
        {
            var file = Directory.GetFiles(Path.Combine(settings[0].Value, "log"), pattern, SearchOption.AllDirectories).Single();
            var content = await File.ReadAllBytesAsync(file, Cancelled);
            content[^30]++;
            File.Delete(file);
            if (fault != "missing")
            {
                var name = fault == "unfinished" ? $"{file}.1.part" : file;
                await File.WriteAllBytesAsync(name, fault == "damaged" ? content : content[..^10], Cancelled);
            }
        }

        var restored = await Recover(settings);
        Assert.Equal(2, restored.Data.Last.Index);
        Assert.Contains(reason, restored.Plan.Missing, StringComparison.Ordinal);
        Assert.Equal(3, await ServerCommands.Recover(Arguments(settings)));
    }

    /// <summary>The log is kept for the storage, unless it becomes too long. Then only the next backup has what was trimmed.</summary>
    [Theory]
    [InlineData(1 << 20, false)]
    [InlineData(1 << 17, true)]
    public async Task Log_archiving_resumes_after_a_backup_location_outage_and_leaves_a_gap_only_if_the_log_was_trimmed_meanwhile(
        int logBytes, bool hasGap)
    {
        (string, string)[] settings = [.. Settings(isBucket: false), ("Storage:LogWindowBytes", "65536"), ("Storage:LogBytes", $"{logBytes}")];
        var (location, away) = (settings[0].Item2, Path.Combine(Folder, "away"));
        await using (var node = await WebNode.StartAlone(Folder, settings))
        {
            await Eventually.Holds(() => node.Backups.Newest?.At is not null);
            await IsLogged(node);
            var archived = node.Status.Applied.Index;
            Directory.Move(location, away);
            for (var i = 0; i < 8; i++)
            {
                await node.Write($"{i}", $"\"{new string('x', 60_000)}\"");
            }

            // A poll that is under way may have read entries that are trimmed by now. It must have failed before the storage is back.
            await Eventually.Holds(() => !hasGap || node.Node.Store!.Log.FirstEntry() > archived + 1);
            node.Node.Warnings.Set(Topics.Log, null);

            // Read the warnings directly, because the status has the earlier warning until the node publishes the next one.
            await Eventually.Holds(() => node.Node.Warnings.Messages.Any(warning => warning.ContainsAll("cannot write the log")));
            Directory.Move(away, location);
            await (hasGap ? Warns(node, "cannot be restored") : IsLogged(node));
            await Eventually.Holds(() => !node.Status.Warnings.Any(warning => warning.ContainsAll("cannot write the log")));
            Assert.Equal(hasGap, node.Status.Warnings.Any(warning => warning.Contains("cannot be restored", StringComparison.Ordinal)));
        }

        var restored = await Recover(settings);
        await using var started = await WebNode.StartAlone(LastFolder);
        Assert.Equal(hasGap ? 3 : 0, restored.Plan.ExitCode);
        Assert.Equal(!hasGap, started.Body("7") is not null);
    }

    [Fact, Tier(Tier.Extended)]
    public async Task Log_archiving_catches_up_after_S3_errors_truncated_responses_and_slow_responses()
    {
        var (settings, fault) = (Settings(isBucket: true), "");
        var address = new Uri(settings.Single(setting => setting.Key == "Backups:S3Endpoint").Value);
        using var proxy = new S3Responses(request =>
        {
            Thread.Sleep(fault == "slow" ? 700 : 0);
            var answer = fault == "refuses" ? S3Responses.Response(503, "<Error><Code>SlowDown</Code></Error>") : S3Responses.Forward(request, address);
            return fault == "breaks off" ? answer[..(answer.Length / 2)] : answer;
        });
        (string Key, string Value)[] through = [.. settings.Where(setting => setting.Key != "Backups:S3Endpoint"), ("Backups:S3Endpoint", proxy.Url)];
        await using (var node = await WebNode.StartAlone(Folder, through))
        {
            await Eventually.Holds(() => node.Backups.Newest?.At is not null);
            foreach (var next in (string[])["refuses", "breaks off", "slow"])
            {
                await IsLogged(node);
                fault = next;
                await node.Write(next);
                await (next == "slow" ? IsLogged(node) : Eventually.Holds(() => node.Status.Warnings.Any(warning => warning.Contains("cannot write the log", StringComparison.Ordinal))));
                fault = "";
            }
        }

        await using var restored = await Restore(settings);
        Assert.All(["refuses", "breaks off", "slow"], id => Assert.NotNull(restored.Body(id)));
    }
}
