using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests;

/// <summary>Swagger UI as a new user meets it: on a new cluster, with the examples as they are.</summary>
[Tier(Tier.Extended)]
public sealed class SwaggerExampleTests : BrowserTest
{
    /// <summary>The page announces these: a follower does not lead, and the last examples must not harm the cluster.</summary>
    private static readonly string[] Refusals =
        ["checkLeader 503", "compactNode 409", "removeVoter 409", "revokeKeys 409", "raiseLevel 409"];

    /// <summary>Parts of responses that would be missing if an example succeeded without finding anything.</summary>
    private static readonly Dictionary<string, string> Results = new()
    {
        ["listDocuments"] = "Edda",
        ["findDocuments"] = "Egil",
        ["getSummary"] = "\"pages\": 550",
        ["summarizeDocuments"] = "\"pages\": 275",
        ["followCollectionChanges"] = "egil",
        ["followChanges"] = "loans",
        ["listVersions"] = "\"pages\": 301",
        ["followClusterEvents"] = "\"role\":\"follower\"",
    };

    [Fact]
    public async Task The_first_screen_shows_writing_and_reading_and_an_opened_POST_is_under_2500_pixels()
    {
        var cluster = await StartCluster(new() { HasStableLeader = true });
        await Open((await cluster.Followers())[0]);

        await Expect(Page.Locator(".info ol a")).ToHaveTextAsync(["Write at a follower", "Read the staleness", "Query"]);
        foreach (var id in (string[])["putDocument", "getDocument", "createDocument"])
        {
            await Expect(Operation(id)).ToBeInViewportAsync(new() { Ratio = 1 });
        }

        foreach (var post in await Page.Locator(".opblock-post").AllAsync())
        {
            await Toggle(post);
            await Expect(post.Locator(".responses-table .example").First).ToBeVisibleAsync();
            Assert.InRange((await post.BoundingBoxAsync())!.Height, 300, 2499);
            await Toggle(post);
        }

        await Page.Locator(".info summary").ClickAsync();
        await Expect(Page.GetByRole(AriaRole.Cell, new() { Name = "no-leader" })).ToBeVisibleAsync();
    }

    [Fact]
    public async Task The_examples_work_from_top_to_bottom_at_a_follower()
    {
        var cluster = await StartCluster(new() { HasStableLeader = true });
        var follower = (await cluster.Followers())[0];
        await Open(follower);
        var ids = await Page.Locator(".opblock").EvaluateAllAsync<string[]>("all => all.map(each => each.id.split('-').pop())");
        Assert.Empty(Results.Keys.Except(ids));

        var refusals = new List<string>();
        foreach (var id in ids)
        {
            await Toggle(Operation(id));
            var response = await Execute(id, follower);
            var status = await response.Locator(".response-col_status").InnerTextAsync();
            if (status is not ("200" or "201" or "204"))
            {
                refusals.Add($"{id} {status}");
            }

            await Expect(response).ToContainTextAsync(Results.GetValueOrDefault(id, "Response headers"));
            await Toggle(Operation(id));
        }

        Assert.Equal(Refusals, refusals);
        Assert.All(Browser.ConsoleErrors, complaint => Assert.Matches("status of (409|503)", complaint));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_three_steps_work_on_the_page_of_every_node(bool needsKey)
    {
        var shape = new ClusterShape { HasStableLeader = true };
        var cluster = await StartCluster(needsKey ? shape with { Settings = ApiKeys.Settings("ops", "read,write,monitor,admin") } : shape);
        var follower = (await cluster.Followers())[0];
        foreach (var node in cluster.Nodes)
        {
            await Open(node);
            await Expect(Page.GetByText("needs an API key")).ToHaveCountAsync(needsKey ? 1 : 0);
            if (needsKey)
            {
                await Authorize(ApiKeys.Of("ops"));
            }

            await Page.Locator(".servers select").SelectOptionAsync(follower.Url);
            await Step("putDocument", @"^20[01].*replica-role: leader");
            await Step("getDocument", @"^200.*Edda.*replica-role: follower\s+replica-staleness: \d");
            await Step("listDocuments", "^200.*Edda.*replica-role: follower");
        }

        Assert.Empty(Browser.ConsoleErrors);

        async Task Step(string id, string expected)
        {
            await Page.Locator($".info a[href='#{id}']").ClickAsync();
            await Expect(Operation(id).Locator("button.execute")).ToBeInViewportAsync();
            var response = await Execute(id, follower);
            await Expect(response).ToContainTextAsync(new Regex(expected, RegexOptions.Singleline));
            await Expect(response).ToBeInViewportAsync();
        }
    }

    private static Task Toggle(ILocator operation) => operation.Locator(".opblock-summary-control").ClickAsync();

    private ILocator Operation(string id) => Page.Locator($".opblock[id$='-{id}']");

    private async Task Open(ReplicaProcess node)
    {
        await Page.SetViewportSizeAsync(1280, 800);
        await Page.GotoAsync($"{node.Url}/swagger");
        await Expect(Operation("putDocument")).ToBeVisibleAsync();
    }

    /// <summary>Waits until the follower has all earlier writes, because a test clicks faster than a person.</summary>
    private async Task<ILocator> Execute(string id, ReplicaProcess follower)
    {
        await Eventually.Holds(
            async () =>
            {
                using var request = new HttpRequestMessage(HttpMethod.Get, "/v1?consistency=linearizable");
                request.Headers.Add("X-Api-Key", ApiKeys.Of("ops")); // a cluster without keys ignores it
                using var read = await follower.Http.SendAsync(request, Cancelled);
                return read.IsSuccessStatusCode;
            },
            () => $"{follower.Name} is up to date");
        await Operation(id).Locator("button.execute").ClickAsync();
        return Operation(id).Locator(".live-responses-table .response");
    }
}
