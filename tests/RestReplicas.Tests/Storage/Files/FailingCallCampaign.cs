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
        foreach (var kind in kinds)
        {
            await FailWriting(kind, $"{folder}/disk");
        }

        var export = kinds.Single(kind => kind.Name == "export");
        Assert.Null(Attempt(export, $"{folder}/disk", "sync", FailingCalls.AllSyncs, Unsupported).Failure);
        return 0;
    }

    /// <param name="attempt">Runs the operation with the failure of one call.</param>
    private static async Task FailEachCall(string name, Func<string, int, Task> attempt)
    {
        var failed = new List<string>();
        foreach (var call in FailingCalls.Kinds)
        {
            await attempt(call, 1);
            for (var next = 2; FailingCalls.HasFailed(); next++)
            {
                failed.Add(call);
                await attempt(call, next);
            }
        }

        Console.WriteLine($"{name}: {string.Join(' ', failed.Distinct())} ({failed.Count} calls)");
    }

    private static Task FailWriting(FileKind kind, string disk)
    {
        var whole = Attempt(kind, disk, "none", number: 0, IoError);
        Assert.Null(whole.Failure);
        Assert.NotEqual(whole.Before, whole.After);
        return FailEachCall(kind.Name, (call, number) =>
        {
            var result = Attempt(kind, disk, call, number, IoError);
            var isRefused = result.Failure is not null && result.After == result.Before;
            Assert.True(isRefused || result.After == whole.After, $"{kind.Name}, after the failure of {call} {number}: {result}");
            return Task.CompletedTask;
        });
    }

    private static (string Before, string After, Exception? Failure) Attempt(
        FileKind kind, string disk, string call, int number, int error)
    {
        var path = Path.Combine(Directory.CreateDirectory(disk).FullName, "target");
        kind.Prepare(path);
        var before = kind.Read(path);
        FailingCalls.Fail(disk, call, number, error);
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
            folder, ("Cluster:Name", "test"), ("Backups:To", location), ("Backups:LogEvery", "00:00:00.2"));
        await WriteAndArchive();
        await FailEachCall("archived log", (call, number) =>
        {
            FailingCalls.Fail($"{location}/log", call, number, NoSpace);
            return WriteAndArchive();
        });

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

        async Task WriteAndArchive()
        {
            await node.Write("a");
            var written = DateTime.UtcNow;
            await Eventually.Holds(() => node.Backups.RestorableUntil > written);
        }
    }
}
