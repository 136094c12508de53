using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>Which requests the dashboard makes of names. Its links may come from anybody, and a key is sent with what they lead to.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed partial class DashboardLinkTests(ServedCluster served) : BrowserTest
{
    private const int Links = 100;

    private static readonly string[] Parts =
    [
        "a", "B7", "cluster", "backup", "v1", "_changes", "_indexes", "-", "~", "%7E", ".", "..", "%2e", "%2E%2e", "/", "%2F", "%2f", "%252F", "\\", "%5C", "%",
        "%zz", "%00", "%0a", " ", "%20", ";", "@", ":", "%3F", "%23", "ø", "%C3%B8", "%E2%80%AE", "//127.0.0.1:1/",
    ];

    [Fact]
    public async Task A_crafted_dashboard_link_cannot_make_the_page_request_other_routes()
    {
        var seed = int.TryParse(Environment.GetEnvironmentVariable("SEED"), out var given) ? given : 1;
        TestContext.Current.TestOutputHelper?.WriteLine($"SEED={seed}");
        var random = new Random(seed);
        var links = Enumerable.Range(0, Links).Select(_ => string.Concat(random.GetItems(Parts, random.Next(1, 5))))
            .Prepend("x/..%2F..%2F..%2Fcluster%2Fbackup").Append("last/one").ToList();
        var (leader, _) = await served.Roles();
        await Page.GotoAsync(leader.Url);
        var asked = new ConcurrentQueue<string>();
        Page.Request += (_, request) => asked.Enqueue("/" + request.Url.Split('/', 4)[3].Split('?')[0]);

        foreach (var (i, link) in links.Index())
        {
            // With a query, so that no two are the same.
            await Page.EvaluateAsync("link => { document.getElementById('data').replaceChildren(); location.hash = link; }", $"#/data/{link}?{i}");
            await (Place(link) is null ? Expect(Page.GetByRole(AriaRole.Alert)).ToContainTextAsync("This link leads nowhere.") : Expect(Page.Locator("#data")).Not.ToBeEmptyAsync());
        }

        await Eventually.Holds(() => Task.FromResult(asked.Contains("/v1/last/one")), () => "the last link is followed");
        string[] endings = ["", "/_changes", "/_versions", "/_find", "/_summary", "/_indexes"];
        var right = links.Select(Place).OfType<string>()
            .SelectMany(place => endings.Select(ending => place + ending).Append(SchemaOf(place)))
            .Concat(["/v1", "/cluster", "/cluster/history", "/restreplicas.js", "/swagger/v1/servers.json"]);
        var others = asked.Except(right).Where(path => !path.StartsWith("/dashboard/", StringComparison.Ordinal)).ToList(); // those are the page itself
        Assert.Equal([], others);
    }

    [Fact]
    public async Task The_make_voter_button_escapes_the_node_name_in_its_request_URL()
    {
        const string Name = "../transfer?to=n1&x=/%2e%2e#";
        var (leader, _) = await served.Roles();
        await ChangeStatus(status => status["nodes"]!.AsArray().Add(new JsonObject { ["name"] = Name, ["reachable"] = true, ["voter"] = false }));
        await Page.GotoAsync(leader.Url);

        var request = await Page.RunAndWaitForRequestAsync(() => Button($"Make {Name} a voter").ClickAsync(), request => request.Method == "PUT");

        Assert.EndsWith("/cluster/voters/" + Uri.EscapeDataString(Name), request.Url, StringComparison.Ordinal);
    }

    private static string SchemaOf(string place) => string.Join('/', place.Split('/').Take(3)) + "/_schema";

    /// <summary>Where the documents of a link are, by the rules for names; null if there can be none.</summary>
    private static string? Place(string link)
    {
        var names = link.Split('/', StringSplitOptions.RemoveEmptyEntries).Select(Uri.UnescapeDataString).ToList();
        return names.Count switch
        {
            0 => "/v1",
            1 when Collection().IsMatch(names[0]) => $"/v1/{names[0]}",
            2 when Collection().IsMatch(names[0]) && names[1] == "_indexes" => $"/v1/{names[0]}",
            2 when Collection().IsMatch(names[0]) && Id().IsMatch(names[1]) && names[1] is not ("." or "..") => $"/v1/{names[0]}/{names[1]}",
            _ => null,
        };
    }

    [GeneratedRegex(@"^[A-Za-z][A-Za-z0-9_-]{0,63}\z")]
    private static partial Regex Collection();

    [GeneratedRegex(@"^(?!_[a-z]*\z)[A-Za-z0-9._~-]{1,128}\z")]
    private static partial Regex Id();
}
