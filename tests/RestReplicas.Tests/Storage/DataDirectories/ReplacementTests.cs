using RestReplicas.Storage;
using RestReplicas.Storage.DataDirectories;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.DataDirectories;

/// <summary>A disk that nobody can start from is set aside, and another one takes its place that is never taken for an empty one.</summary>
public sealed class ReplacementTests : FolderTest
{
    private string Root => Path.Combine(Folder, "n1");

    [Fact]
    public void An_empty_data_directory_opens_as_new_and_is_not_flagged_as_recreated_after_corruption()
    {
        var state = Open(out var note);
        Assert.Equal((false, null), (state.Replacement, note));
    }

    [Theory]
    [InlineData("current", "")]
    [InlineData("current", "gen-")]
    [InlineData("current", "gen-../..")]
    [InlineData("current", "gen-2\n")]
    [InlineData("current", "../elsewhere")]
    [InlineData("current", null)]
    [InlineData("gen-1/replica.db", null)]
    [InlineData("gen-1/replica.db", "")]
    [InlineData("gen-1/replica.db", "????????????????????????????????????????????")]
    public void A_data_directory_with_a_missing_or_corrupt_file_is_quarantined_and_the_new_one_is_flagged_as_its_replacement(
        string file, string? content)
    {
        var old = Open(out _).Disk;
        var damaged = Path.Combine(Root, file);
        if (content is null)
        {
            File.Delete(damaged);
        }
        else
        {
            File.WriteAllText(damaged, content);
        }

        var state = Open(out var note);
        Assert.NotEqual(old, state.Disk);
        Assert.Equal((true, 0L, null), (state.Replacement, state.Log.LastIndex, state.Cluster));
        var aside = Assert.Single(Aside());
        Assert.Contains(aside, note, StringComparison.Ordinal);
        Assert.True(Directory.Exists(Path.Combine(aside, "gen-1")));

        // For ever, and it is not damage itself.
        Assert.Equal((state.Disk, true), (Open(out note).Disk, Open(out _).Replacement));
        Assert.Null(note);
    }

    [Fact]
    public void A_data_directory_with_a_corrupt_SQLite_page_is_quarantined_at_startup()
    {
        Open(out _);
        using (var file = File.OpenWrite(Path.Combine(Root, "gen-1", "replica.db")))
        {
            file.Position = 4096;
            file.Write(new byte[4096 * 3]);
        }

        Assert.True(Open(out _).Replacement);
    }

    [Fact]
    public async Task A_data_directory_with_a_corrupt_unapplied_log_entry_is_quarantined_at_startup()
    {
        using var world = new StoreWorld();
        await world.Save(Noop(1, 1), Noop(1, 2));
        await world.ApplyThrough(1);
        world.Close();
        world.Tamper("UPDATE log SET payload = x'00' WHERE idx = 2");
        Directory.Move(world.Path, Root);
        Assert.True(Open(out var note).Replacement);
        Assert.Contains("1.2", note, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_corrupt_applied_log_entry_does_not_prevent_a_start_but_reading_it_throws()
    {
        using var world = new StoreWorld();
        await world.SaveAndApply(CommandEntry(1, 1, Put("a")), CommandEntry(1, 2, Put("b"), 77), CommandEntry(1, 3, Put("c"), 99));
        await world.Trim(1); // saves the idempotency keys, so that the next start does not need these entries
        world.Tamper("UPDATE log SET payload = x'00' WHERE idx = 3");
        world.Reopen();
        Assert.Equal((3L, 77L, false), (world.State.Applied.Index, world.State.LastTimestamp, world.State.Replacement));
        Assert.Throws<DamagedEntryException>(() => world.Store.Log.ReadEntries(3, 3, 1));
        Assert.Throws<DamagedEntryException>(() => world.Store.Log.ReadEntries(2, 3, 1 << 20));
        Assert.Single(world.Store.Log.ReadEntries(2, 2, 1));
        await world.SaveAndApply(CommandEntry(2, 4, Put("d")));
    }

    /// <summary>A crash may come after every step of setting aside; what it leaves is never an empty directory.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_data_directory_is_flagged_as_recreated_after_corruption_even_if_quarantining_the_old_data_was_interrupted(bool begun)
    {
        Directory.CreateDirectory(Root);
        File.WriteAllText(Path.Combine(Root, "current"), "damaged-\n");
        if (begun)
        {
            Directory.CreateDirectory(Path.Combine(Root, "gen-1"));
            File.WriteAllText(Path.Combine(Root, "gen-1", "unfinished"), "");
        }

        Assert.True(Open(out _).Replacement);
    }

    [Fact, Tier(Tier.Full)]
    public void Once_a_node_votes_again_only_its_two_newest_quarantined_data_directories_are_kept()
    {
        var (cluster, other) = (new ClusterId(Guid.NewGuid()), new ClusterId(Guid.NewGuid()));
        var notes = new List<string>();
        foreach (var owner in (ClusterId?[])[cluster, other, cluster, cluster, null, other])
        {
            Open(out _);
            BelongTo(owner, votes: false);
            File.WriteAllText(Path.Combine(Root, "current"), "nothing");
            Open(out var note);
            notes.Add(note!);
        }

        BelongTo(cluster, votes: false);
        Assert.Equal(6, Aside().Count);
        BelongTo(cluster, votes: true);
        var kept = Aside();
        Assert.Equal(5, kept.Count);
        Assert.All(notes.Skip(1).Zip(kept), pair => Assert.Contains(pair.Second, pair.First, StringComparison.Ordinal));
    }

    [Fact]
    public void A_forced_bootstrap_permanently_clears_the_flag_that_a_data_directory_was_recreated_after_corruption()
    {
        Open(out _);
        File.Delete(Path.Combine(Root, "current"));
        Assert.True(Open(out _).Replacement);
        Assert.False(Open(out _, founds: true).Replacement);
        Assert.False(Open(out _).Replacement);
    }

    private void BelongTo(ClusterId? cluster, bool votes)
    {
        using var directory = DataDirectory.Open(Root, "test");
        if (cluster is { } known)
        {
            directory.BelongsTo(known, votes);
        }
    }

    /// <summary>Opens the directory as a starting node does.</summary>
    private StartState Open(out string? note, bool founds = false)
    {
        using var directory = DataDirectory.Open(Root, "test");
        try
        {
            return Load(directory, founds);
        }
        catch (DamagedDiskException e)
        {
            directory.Quarantine(e.Message);
            return Load(directory, founds);
        }
        finally
        {
            note = directory.QuarantineNote;
        }
    }

    private static StartState Load(DataDirectory directory, bool founds) => StoreWorld.Load(directory, founds);

    private List<string> Aside() => [.. Directory.EnumerateDirectories(Root, "damaged-*").Order(StringComparer.Ordinal)];
}
