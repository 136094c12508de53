using Microsoft.Playwright;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>A test of the dashboard's pages about data, on the shared cluster.</summary>
public abstract class DashboardTest(ServedCluster served) : BrowserTest
{
    private protected ServedCluster Served { get; } = served;

    /// <summary>The ids or titles in the list, without the faded rows of the list before it.</summary>
    private protected ILocator Ids => Page.Locator(".scroll:not(.stale) tbody a");

    private protected ILocator Total => Page.Locator(".total");

    private protected ILocator Messages => Page.GetByLabel("Messages");

    /// <summary>The JSON of a document, in the editor or outside it.</summary>
    private protected ILocator Json => Page.GetByLabel("Document", new() { Exact = true });

    /// <summary>Without the 404 by which a node says that a collection has no schema.</summary>
    private protected IEnumerable<string> ConsoleErrors =>
        Browser.ConsoleErrors.Where(complaint => !complaint.EndsWith("404 (Not Found)", StringComparison.Ordinal));

    private protected static async Task<string> Curl(
        ReplicaProcess node, string method, string path, string? json = null, string? actor = null)
    {
        string[] body = json is null ? [] : ["-H", "Content-Type: application/json", "-d", json];
        string[] author = actor is null ? [] : ["-H", $"Replica-Actor: {actor}"];
        string[] request = ["-X", method, "-H", "Prefer: count=exact", .. author, .. body, $"{node.Url}/v1/{path}"];
        return await Cli.Output([Needs.Program("curl"), "-gsSL", "--fail-with-body", .. request]);
    }

    private protected async Task<string> Send(string method, string path, string? json = null, string? actor = null) =>
        await Curl(await Served.Cluster.Leader(), method, path, json, actor);

    private protected Task<string> Read(string path) => Send("GET", path);

    private protected Task Store(string collection, IEnumerable<(string Id, string Json)> documents, string? actor = null)
    {
        var operations = documents.Select(document =>
            $$"""{"op":"put","collection":"{{collection}}","id":"{{document.Id}}","document":{{document.Json}}}""");
        return Send("POST", "_batch", $$"""{"operations":[{{string.Join(',', operations)}}]}""", actor);
    }

    /// <summary>Creates an index, and waits until it has checked the stored documents.</summary>
    private protected Task DefineIndex(string collection, string name, string index) => Eventually.Holds(async () =>
    {
        await Served.Put($"/v1/{collection}/_indexes/{name}", index);
        return (await Read($"{collection}/_indexes/{name}")).Contains("\"state\":\"ready\"", StringComparison.Ordinal);
    });

    /// <summary>Returns the cluster's time of a deletion. As <c>.at</c>, that time reads the state before it.</summary>
    /// <param name="document">One of the first documents that are deleted.</param>
    private protected async Task<DateTime> TimeOf(Func<Task> delete, string document)
    {
        await Store("moments", [("a", "{}")]); // the state before a batch is a moment, however busy the cluster is
        await delete();
        var versions = JsonNode.Parse(await Read($"{document}/_versions"))!["items"]!.AsArray();
        return versions.Select(version => version!["until"]).OfType<JsonNode>().First().GetValue<DateTime>();
    }

    private protected async Task Open(string page) => await Page.GotoAsync($"{(await Served.Cluster.Leader()).Url}/#/{page}");

    private protected ILocator Link(string name) => Page.GetByRole(AriaRole.Link, new() { Name = name, Exact = true });

    private protected ILocator Field(string label) => Page.GetByLabel(label, new() { Exact = true });

    private protected Task Confirm(string action) =>
        Page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = action, Exact = true }).ClickAsync();

    /// <summary>Adds a filter. Without a comparison, it is "is".</summary>
    private protected async Task Filter(string path, string? comparison, string? value)
    {
        if (!await Field("Field").IsVisibleAsync())
        {
            await Button("Filter").ClickAsync();
        }

        await Field("Field").FillAsync(path);
        if (comparison is not null)
        {
            await Field("Comparison").SelectOptionAsync(new SelectOptionValue { Value = comparison });
        }

        if (value is not null)
        {
            await Field("Value").FillAsync(value);
        }

        await Field("Field").PressAsync("Enter");
    }

    private protected async Task UseTimeZone(string zone)
    {
        var session = await Page.Context.NewCDPSessionAsync(Page);
        await session.SendAsync("Emulation.setTimezoneOverride", new() { ["timezoneId"] = zone });
    }

    /// <summary>Shows the data as it was at a time of the viewer's zone. People enter minutes; tests need milliseconds.</summary>
    private protected async Task GoBackTo(DateTime time)
    {
        await Button("As it was …").ClickAsync();
        var text = time.ToString("yyyy-MM-ddTHH:mm:ss.fff", CultureInfo.InvariantCulture);
        await Page.GetByLabel("Show the data as it was on").EvaluateAsync("(input, time) => { input.value = time; }", text);
        await Button("Show").ClickAsync();
    }
}
