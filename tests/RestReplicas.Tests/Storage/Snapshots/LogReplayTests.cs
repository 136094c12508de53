using RestReplicas.Backups.Planning;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Restore;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Snapshots;

/// <summary>Restores of a backup with a log that is much larger than the documents.</summary>
[Tier(Tier.Full)]
public sealed class LogReplayTests : FolderTest
{
    private const int Documents = 200;
    private const int DocumentBytes = 20_000;
    private const long DataBytes = Documents * DocumentBytes;

    /// <summary>
    /// The most that a file takes beside its documents: the end of the log, the history, and what is applied between two trims.
    /// </summary>
    private const long MaxExtraBytes = 7 << 20;

    private readonly long _start = DateTimeOffset.UtcNow.AddHours(-1).ToUnixTimeMilliseconds();
    private long _peakBytes;

    private string Data => Path.Combine(Folder, "world", "data");

    [Fact]
    public async Task The_data_directory_is_about_as_large_as_the_documents_during_and_after_the_restore()
    {
        await Restore(Rewrites(rounds: 8), Data);

        Assert.InRange(_peakBytes, DataBytes, DataBytes + MaxExtraBytes);
        Assert.InRange(BytesIn(Data), DataBytes, DataBytes + MaxExtraBytes);
    }

    [Fact]
    public async Task The_history_that_a_restore_leaves_out_causes_no_advice_to_add_disk_space()
    {
        await Restore(Rewrites(rounds: 3), Data);
        var restored = OpenRestored();

        Assert.True(restored.Query("SELECT first FROM histories WHERE collection = 'things'").Single() > Documents);
        Assert.Empty(restored.Reader.ReadHistoryStatus(since: _start).CutCollections);
    }

    [Fact]
    public async Task Documents_deleted_by_the_replayed_log_take_no_disk_space_after_a_restore()
    {
        var ids = Enumerable.Range(0, 60).Select(i => $"d{i}").ToList();
        var large = ids.Select(id => Put(id, Body(0, 400_000)));
        var deletes = ids.Select(id => Delete(id));

        await Restore([.. large, .. deletes, Put("kept", "1")], Data);

        Assert.InRange(BytesIn(Data), 0, MaxExtraBytes);
        var restored = OpenRestored();
        Assert.Equal(["kept"], restored.List("things", null, 10).Items.Select(item => item.Id));
    }

    [Fact]
    public async Task A_retried_write_is_still_deduplicated_after_a_restore_trimmed_the_log_entry_with_its_idempotency_key()
    {
        var request = Put("once", "1", key: Key("order-17"));
        var recovered = await Restore([request, .. Rewrites(rounds: 1)], Data);
        var restored = OpenRestored();
        Assert.True(restored.State.Log.Base > 2);

        var again = CommandEntry(recovered.Term.Value, recovered.Last.Index + 2, request, recovered.LastTimestamp);
        await restored.SaveAndApply(again);

        Assert.Equal(new Position(new(1), 2), Assert.IsType<Outcome.Replayed>(restored.Applied[^1].Outcome).At);
    }

    [Fact]
    public async Task A_restored_cluster_accepts_writes_archives_its_first_entry_and_replicates_to_a_new_node()
    {
        var backups = Directory.CreateDirectory(Path.Combine(Folder, "backups")).FullName;
        var recovered = await Restore(Rewrites(rounds: 8), Path.Combine(Folder, "n1"), "restreplicas");
        var voters = WebNode.Voters(2);
        (string, string)[] limits = [("Storage:MaxDatabaseBytes", $"{20 << 20}"), ("Storage:Reserve", $"{1 << 20}")];
        (string, string)[] archiving = [("Backups:To", backups), ("Backups:LogEvery", "00:00:00.2")];

        await using var first = await WebNode.Start("n1", Folder, voters, [.. limits, .. archiving]);
        await first.Until(status => status.Leads);
        (await first.Put("/v1/things/new", "{}")).Is(201);

        var created = recovered.Last.Index + 1;
        await Eventually.Holds(() => Archived().Any(file => file.First <= created && created <= file.Last.Index));
        Assert.Contains(Archived(), file => file.First < created); // the last entries of the original cluster

        await using var second = await WebNode.Start("n2", Folder, voters, limits);
        await second.CatchesUpWith(first);
        Assert.Equal("{}", second.Body("new"));
        Assert.All(Enumerable.Range(0, Documents), i => Assert.Equal(Body(7), second.Body($"d{i}")));

        List<LogFile> Archived() =>
        [
            .. Directory.EnumerateFiles(backups, "*.log", SearchOption.AllDirectories)
                .Select(file => LogFile.Parse(Path.GetRelativePath(backups, file))!),
        ];
    }

    private static string Body(int round, int bytes = DocumentBytes) => $"\"{new string((char)('a' + round), bytes)}\"";

    private static IEnumerable<Command> Rewrites(int rounds) =>
        Enumerable.Range(0, rounds * Documents).Select(i => Put($"d{i % Documents}", Body(i / Documents)));

    private static long BytesIn(string directory) =>
        new DirectoryInfo(directory).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length);

    private StoreWorld OpenRestored() => Own(new StoreWorld(root: Path.GetDirectoryName(Data)));

    /// <summary>Restores the backup of an empty cluster, and a log with ten of these commands a second.</summary>
    private async Task<RecoveryResult> Restore(IEnumerable<Command> commands, string data, string clusterName = "test")
    {
        using var original = await AtLevel(ClusterLevel.Newest);
        using var snapshots = original.NewSnapshotCreator();
        var backup = Path.Combine(original.Data.Snapshots, $"{(await CreateSnapshot(snapshots))!.Id:N}.db");
        return DataDirectory.Recover(data, backup, clusterName, new("n1"), _ => { }, force: false, Files());

        IEnumerable<IReadOnlyList<Entry>> Files()
        {
            foreach (var file in commands.Select((command, i) => CommandEntry(1, i + 2, command, _start + (i * 100))).Chunk(100))
            {
                yield return file;
                _peakBytes = Math.Max(_peakBytes, BytesIn(data));
            }
        }
    }
}
