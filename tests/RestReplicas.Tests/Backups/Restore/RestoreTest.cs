using RestReplicas.Backups.Restore;
using RestReplicas.CommandLine.Restore;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.Tests.Backups.Restore;

/// <summary>A test in which real nodes write to a location, and <c>recover</c> reads it. Its first setting is the location.</summary>
public abstract class RestoreTest(CephServer ceph) : BackupTest
{
    private int _restores;

    /// <summary>The folder of the node that was recovered last.</summary>
    protected string LastFolder => Path.Combine(Folder, $"restored{_restores}");

    /// <summary>Waits until all that is applied can be restored, by the node's own report.</summary>
    private protected static Task IsLogged(WebNode node)
    {
        var now = DateTime.UtcNow;
        return Eventually.Holds(() => node.Reporter.Describe().Backup?.RestorableUntil > now, () => string.Join('\n', node.Status.Warnings));
    }

    private protected static async Task Write(WebNode node, params string[] ids)
    {
        foreach (var id in ids)
        {
            await node.Write(id);
        }

        await IsLogged(node);
    }

    private protected static Task Warns(WebNode node, params string[] facts) =>
        Eventually.Holds(
            () => node.Status.Warnings.Any(warning => warning.ContainsAll(facts)), () => string.Join('\n', node.Status.Warnings));

    private protected static string IdOf(WebNode node) => $"{node.Status.View.Configuration!.Cluster}";

    /// <summary>Returns a time that is after all earlier writes, and before all later ones.</summary>
    protected static async Task<DateTimeOffset> Pause()
    {
        await Task.Delay(50, Cancelled);
        var now = DateTimeOffset.UtcNow;
        await Task.Delay(50, Cancelled);
        return now;
    }

    protected (string Key, string Value)[] Settings(bool isBucket = false) =>
    [
        .. isBucket ? ceph.Settings($"log-{Guid.NewGuid():N}") : [("Backups:To", NewFolder("backups"))],
        ("Backups:KeyFile", WriteKey()),
        ("Backups:LogEvery", "00:00:00.2"),
        ("Backups:Every", "366.00:00:00"), // no second backup at midnight
    ];

    protected string NewFolder(string name) => Directory.CreateDirectory(Path.Combine(Folder, name)).FullName;

    /// <summary>The arguments of <c>recover</c>, with a new folder for the data.</summary>
    protected string[] Arguments((string Key, string Value)[] settings, params string[] options)
    {
        _restores++;
        string[] own = ["--from", settings[0].Value, "--data", Path.Combine(LastFolder, "n1"), "--name", "n1"];
        return [.. own, .. settings.Select(setting => $"--{setting.Key}={setting.Value}"), .. options];
    }

    private protected Task<Restored> Recover((string Key, string Value)[] settings, params string[] options)
    {
        var arguments = ServerCommands.ReadRecover(Arguments(settings, options));
        return RecoverCommand.Restore(arguments, Invocation.Direct);
    }

    protected async Task<string> Refusal((string Key, string Value)[] settings, params string[] options)
    {
        var refusal = await Assert.ThrowsAsync<StartupException>(() => Recover(settings, options));
        Assert.EndsWith("Nothing was changed.", refusal.Message, StringComparison.Ordinal);
        var data = Path.Combine(LastFolder, "n1");
        Assert.Empty(Directory.Exists(data) ? Directory.GetDirectories(data) : []);
        return refusal.Message;
    }

    /// <summary>Recovers all that is asked for, and starts the new cluster with the same location.</summary>
    private protected async Task<WebNode> Restore((string Key, string Value)[] settings, params string[] options)
    {
        Assert.Null((await Recover(settings, options)).Plan.Missing);
        return await WebNode.StartAlone(LastFolder, settings);
    }

    /// <summary>Recovers all that is asked for, and starts the new cluster without backups.</summary>
    private protected async Task<WebNode> Look((string Key, string Value)[] settings, params string[] options)
    {
        Assert.Null((await Recover(settings, options)).Plan.Missing);
        return await WebNode.StartAlone(LastFolder);
    }

    /// <summary>Returns the ids of the things that a complete restore has, in order, with spaces between them.</summary>
    protected async Task<string> RestoredIds((string Key, string Value)[] settings, params string[] options)
    {
        await using var node = await Look(settings, options);
        return await Ids(node);
    }

    private protected static async Task<string> Ids(WebNode node)
    {
        var items = (await node.Get("/v1/things")).Json.GetProperty("items").EnumerateArray();
        return string.Join(' ', items.Select(item => item.GetProperty("id").GetString()));
    }
}
