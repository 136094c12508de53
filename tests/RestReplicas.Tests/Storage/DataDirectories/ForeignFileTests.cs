using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Tests.Storage.DataDirectories;

/// <summary>Operators keep copies in the data directory.</summary>
public sealed class ForeignFileTests : FolderTest
{
    private const string Id = "0123456789abcdef0123456789abcdef";

    [Theory]
    [InlineData("gen-1.bak/replica.db", true)]
    [InlineData("gen-1 copy/replica.db", true)]
    [InlineData("gen-1-before-upgrade/replica.db", true)]
    [InlineData("gen-01/replica.db", true)]
    [InlineData("gen-20270104/replica.db", true)]
    [InlineData("snapshots/before-upgrade.db", true)]
    [InlineData($"snapshots/{Id}.db.bak", true)]
    [InlineData("gen-2/replica.db", false)]
    [InlineData($"snapshots/{Id}.db-journal", false)]
    [InlineData($"snapshots/backup-{Id}.db.gpg", false)]
    [InlineData($"snapshots/check-{Id}.db", false)]
    public void A_start_deletes_only_names_that_a_node_creates(string name, bool stays)
    {
        Open().Dispose();
        var file = Write(name, "");

        Open().Dispose();

        Assert.Equal(stays, File.Exists(file));
    }

    [Fact]
    public void Quarantines_neither_take_nor_delete_copies()
    {
        var cluster = new ClusterId(Guid.NewGuid());
        string[] quarantines = [.. Enumerable.Range(1, 3).Select(day => $"damaged-2020010{day}T000000.000Z")];
        Open().Dispose();
        var copies = new[] { Write("gen-1.bak/replica.db", ""), Write($"{quarantines[0]}.bak/cluster", $"{cluster}") };
        var owners = Array.ConvertAll(quarantines, quarantine => Write($"{quarantine}/cluster", $"{cluster}"));
        Write("current", "damaged");

        using var directory = Open();
        directory.BelongsTo(cluster, votes: true);

        Assert.NotNull(directory.QuarantineNote);
        Assert.Equal([false, true, true], owners.Select(File.Exists));
        Assert.Equal([true, true], copies.Select(File.Exists));
    }

    private DataDirectory Open() => DataDirectory.Open(Folder, "test");

    private string Write(string name, string content)
    {
        var file = Path.Combine(Folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, content);
        return file;
    }
}
