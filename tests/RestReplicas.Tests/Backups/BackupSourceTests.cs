using RestReplicas.Backups;
using RestReplicas.Recovery;

namespace RestReplicas.Tests.Backups;

/// <summary>What <c>recover --from</c> takes.</summary>
[Collection(SharedCeph.Name)]
public sealed class BackupSourceTests(CephServer ceph) : BackupTest
{
    private const string Content = "the content of a backup";

    private string Data => Path.Combine(Folder, "data");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task It_is_the_newest_or_the_one_that_is_named_and_what_was_unpacked_is_removed(bool isBucket)
    {
        var options = (isBucket ? ceph.Options("source") : new() { To = Folder }) with { KeyFile = WriteKey() };
        var newest = await Add(options, 2, "newest");
        var named = await Add(options, 1, "named");

        await Gives("newest", options.To!);
        await Gives("named", $"{options.To}/{named}");
        Assert.NotEqual(newest, named);

        async Task Gives(string content, string from)
        {
            using (var source = await BackupSource.Open(from, Arguments(options)))
            {
                Assert.StartsWith(Data, source.File, StringComparison.Ordinal);
                Assert.Equal(content, await File.ReadAllTextAsync(source.File, Cancelled));
            }

            Assert.Empty(Directory.GetFileSystemEntries(Data));
        }
    }

    [Fact]
    public async Task One_that_is_not_encrypted_is_read_from_the_directory_where_it_is()
    {
        var file = Write("restreplicas-20260101T000000Z-1.1.db", Content);
        using var source = await BackupSource.Open(Folder, Arguments(new()));

        Assert.Equal(file, source.File);
        Assert.False(Directory.Exists(Data));
    }

    [Fact]
    public async Task What_cannot_be_used_is_refused_with_what_to_do_and_nothing_is_left()
    {
        var options = new BackupOptions { To = Folder, KeyFile = WriteKey() };
        await Refuses("'restreplicas'.* --Cluster:Name ", options);
        var file = Path.Combine(Folder, await Add(options, 1, Content));
        await Refuses("--Backups:KeyFile=FILE", options with { KeyFile = null });
        await Refuses("another key", options with { KeyFile = Write("other", "wrong horse battery staple") });
        await File.WriteAllBytesAsync(file, (await File.ReadAllBytesAsync(file, Cancelled))[..^3], Cancelled);
        await Refuses("end is missing", options);
        var before = await Add(options, 0, Content);
        Assert.Matches($"Nothing was changed.* --from {Folder}/{before}$", await Refusal(() => BackupSource.Open(Folder, Arguments(options))));

        Directory.CreateDirectory(Path.Combine(Data, "gen-1"));
        await Refuses($"'{Data}'", options);

        async Task Refuses(string reason, BackupOptions with)
        {
            var refusal = await Refusal(() => BackupSource.Open(Folder, Arguments(with)));
            Assert.Matches($"{reason}.*Nothing was changed.$", refusal);
            Assert.False(Directory.Exists(Path.Combine(Data, "snapshots")));
        }
    }

    [Fact]
    public async Task Where_the_newest_is_no_database_the_one_before_it_is_named()
    {
        Write("restreplicas-20260102T000000Z-1.2.db", Content);
        var before = Write("restreplicas-20260101T000000Z-1.1.db", Content);
        Assert.Matches($"Nothing was changed.* --from {before}$", await Refusal(() => RecoverCommand.Run(["--from", Folder, "--data", Data, "--name", "n1"])));
    }

    private static async Task<string> Refusal(Func<Task> recover) => (await Assert.ThrowsAsync<StartupException>(recover)).Message;

    private RecoverArguments Arguments(BackupOptions options) => new(Data, null, new("n1"), Force: false, new(), options);

    /// <returns>Its name.</returns>
    private async Task<string> Add(BackupOptions options, int day, string content)
    {
        using var store = BackupStores.Open(options.To!, options);
        var name = new BackupName("restreplicas", new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc).AddDays(day), new(new(1), 1 + day), IsEncrypted: true);
        await store.Add(name, BackupEncryption.Replace(Write("plain", content), SecretFile.Read(options.KeyFile!), Cancelled), Cancelled);
        return name.ToString();
    }
}
