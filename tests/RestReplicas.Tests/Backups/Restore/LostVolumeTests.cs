namespace RestReplicas.Tests.Backups.Restore;

/// <summary>A node that loses its data directory, with the default guard and without it.</summary>
[Tier(Tier.Full)]
public sealed class LostVolumeTests : BackupTest
{
    private const string BeganEmpty = "This cluster began empty";

    private static readonly (string, string) Unguarded = ("Backups:GuardBootstrap", "false");

    private string Data => Path.Combine(Folder, "n1");

    private string Location => Path.Combine(Folder, "backups");

    [Fact]
    public async Task The_guard_lets_a_new_cluster_start_and_holds_one_that_has_lost_its_volumes()
    {
        await WriteAndLoseVolume();

        await using var node = await Start();
        await WaitForWarning(node, "has backups of 'restreplicas'");
        (await node.Get("/v1/books/edda?timeout=100")).Is(503);

        var log = node.CaptureLog();
        await File.WriteAllTextAsync(Path.Combine(Data, "start-empty"), "", Cancelled);
        await Eventually.Holds(() => node.Status.Leads && node.Backups.Newest?.Name is not null && HasNoPermit());
        Assert.Empty(WarningsOf(node));
        Assert.DoesNotContain(BeganEmpty, log.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_guard_holds_a_cluster_whose_location_cannot_be_read()
    {
        await using var node = await Start();

        await WaitForWarning(node, "cannot be read");

        Directory.CreateDirectory(Location);
        await node.Until(status => status.Leads);
    }

    [Fact]
    public async Task Without_the_guard_the_warning_ends_by_the_step_that_it_names()
    {
        await WriteAndLoseVolume(Unguarded);

        await using var node = await Start(Unguarded);
        await WaitForWarning(node, BeganEmpty);

        var permit = Path.Combine(Data, "accept-loss");
        Assert.EndsWith($"touch {ShellWord.Of(permit)}", Assert.Single(WarningsOf(node)), StringComparison.Ordinal);
        await File.WriteAllTextAsync(permit, "", Cancelled);
        await Eventually.Holds(() => WarningsOf(node) is [] && HasNoPermit());
    }

    [Fact]
    public async Task A_cluster_that_is_older_than_the_lost_one_did_not_begin_empty()
    {
        var folder = Path.Combine(Folder, "shop");
        var shop = await WebNode.StartAlone(folder);
        (await shop.Put("/v1/orders/1", "{}")).Is(201);
        var written = DateTime.UtcNow;
        await shop.Stop();
        await Eventually.Holds(() => DateTime.UtcNow > written.AddSeconds(1)); // the names of backups have whole seconds
        await WriteAndLoseVolume(Unguarded);

        await using var node = await WebNode.StartAlone(folder, ("Backups:To", Location));

        await Eventually.Holds(() => node.Backups.Newest?.Name is not null && WarningsOf(node).Count > 0);
        Assert.Contains("also has files of the cluster", Assert.Single(WarningsOf(node)), StringComparison.Ordinal);
    }

    private static Task WaitForWarning(WebNode node, string part) =>
        Eventually.Holds(() => WarningsOf(node).Exists(warning => warning.Contains(part, StringComparison.Ordinal)));

    private bool HasNoPermit() => !File.Exists(Path.Combine(Data, "start-empty")) && !File.Exists(Path.Combine(Data, "accept-loss"));

    private Task<WebNode> Start(params (string, string)[] guard) =>
        WebNode.Start("n1", Folder, WebNode.Voters(1), [("Backups:To", Location), ("Backups:LogEvery", "00:00:01"), .. guard]);

    private async Task WriteAndLoseVolume(params (string, string)[] guard)
    {
        Directory.CreateDirectory(Location);
        var node = await Start(guard);
        await node.Until(status => status.Leads);
        (await node.Put("/v1/books/edda", "{}")).Is(201);
        var written = DateTime.UtcNow;
        await Eventually.Holds(() => node.Reporter.Describe().Backup?.RestorableUntil > written);
        await node.Stop();
        Directory.Delete(Data, recursive: true);
    }
}
