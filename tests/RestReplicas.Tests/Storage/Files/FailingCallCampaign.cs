using RestReplicas.Backups.Files;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Tests.Storage.Files;

/// <summary>The part of <see cref="FailingCallTests"/> that runs in a process with the library. It prints the failed calls.</summary>
internal static class FailingCallCampaign
{
    public const string Command = "failing-calls";

    private const int IoError = 5;
    private const int Unsupported = 22;
    private const int NoSpace = 28;

    public static async Task<int> Run(string folder)
    {
        await FailArchiving($"{folder}/archiving");
        await using var node = await WebNode.StartAlone($"{folder}/source");
        await node.Write("a", $$"""{"text":"{{new string('a', 550_000)}}"}""");
        await node.Write("b", $$"""{"text":"{{new string('b', 550_000)}}"}""");
        var snapshot = (await StoreWorld.CreateSnapshot(node.Snapshots))!;
        File.Copy(Directory.GetFiles(node.Data.Snapshots).Single(), $"{folder}/snapshot.db");
        var kinds = new FileKinds(node, snapshot, $"{folder}/snapshot.db").All.ToList();
        kinds.ForEach(kind => FailEachCall(kind, $"{folder}/disk"));

        var export = kinds.Single(kind => kind.Name == "export");
        Assert.Null(Attempt(export, $"{folder}/disk", FailingCalls.AllSyncs, Unsupported).Failure);
        return 0;
    }

    private static void FailEachCall(FileKind kind, string disk)
    {
        var whole = Attempt(kind, disk, number: 0, IoError);
        Assert.Null(whole.Failure);
        Assert.NotEqual(whole.Before, whole.After);
        var failed = new SortedSet<string>(StringComparer.Ordinal);
        for (var number = 1; Attempt(kind, disk, number, IoError) is var result && FailingCalls.Failed is { } call; number++)
        {
            var isRefused = result.Failure is not null && result.After == result.Before;
            Assert.True(isRefused || result.After == whole.After, $"{kind.Name}, after the failure of call {number} ({call}): {result}");
            failed.Add(call);
        }

        Console.WriteLine($"{kind.Name}: {string.Join(' ', failed)}");
    }

    private static (string Before, string After, Exception? Failure) Attempt(FileKind kind, string disk, int number, int error)
    {
        var path = Path.Combine(Directory.CreateDirectory(disk).FullName, "target");
        kind.Prepare(path);
        var before = kind.Read(path);
        FailingCalls.Fail(disk, number, error);
        var failure = Record.Exception(() => kind.Write(path));
        FailingCalls.LoseCache();
        try
        {
            return (before, kind.Read(path), failure);
        }
        catch (Exception damage) when (number > 0)
        {
            return (before, damage.Message, failure);
        }
        finally
        {
            Directory.Delete(disk, recursive: true);
        }
    }

    private static async Task FailArchiving(string folder)
    {
        var location = Directory.CreateDirectory($"{folder}/backups").FullName;
        await using var node = await WebNode.StartAlone(
            folder, ("Cluster:Name", "test"), ("Backups:To", location), ("Backups:LogEvery", "00:00:01"));
        await WriteAndArchive();
        var failed = new SortedSet<string>(StringComparer.Ordinal);
        for (var number = 1; number == 1 || FailingCalls.Failed is not null; number++)
        {
            FailingCalls.Fail($"{location}/log", number, NoSpace);
            await WriteAndArchive();
            failed.Add(FailingCalls.Failed ?? "write");
        }

        FailingCalls.LoseCache();
        using var store = new DirectoryStore(location);
        var logs = LogFile.FolderOf("test", node.Status.View.Configuration!.Cluster);
        var archived = new HashSet<long>();
        foreach (var file in await store.ListLog(logs, logs, default))
        {
            await using var content = await store.Open(file, default);
            archived.UnionWith(LogFormat.Decode(file, content, null, default).Select(entry => entry.Index));
        }

        Assert.Equal(node.Status.Applied.Index, archived.Count);
        Console.WriteLine($"archived log: {string.Join(' ', failed)}");

        async Task WriteAndArchive()
        {
            await node.Write("a");
            var written = DateTime.UtcNow;
            await Eventually.Holds(() => node.Node.RestorableUntil > written);
        }
    }
}
