// Writes and reads through each balancer with the .NET client, until balanced-hosts.sh creates /tmp/enough.
using RestReplicas.Client;

await Task.WhenAll(args.Select(async (url, index) =>
{
    using var store = new ReplicaStore(url, File.ReadAllText("admin.key").Trim());
    var items = store.Collection<Item>($"dotnet{index}");
    for (var round = 1; !File.Exists("/tmp/enough"); round++)
    {
        await items.PutAsync("last", new Item(round));
        if ((await items.GetAsync("last"))?.Value.Round != round)
        {
            throw new InvalidOperationException($"{url} does not return write {round}.");
        }

        File.AppendAllText($"/tmp/rounds/dotnet{index}", "\n");
        await Task.Delay(300);
    }
}));

internal sealed record Item(int Round);
