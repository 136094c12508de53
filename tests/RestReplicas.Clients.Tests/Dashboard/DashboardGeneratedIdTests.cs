using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>The dashboard knows every form of id that the product generates.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class DashboardGeneratedIdTests(ServedCluster served) : DashboardShopTest(served)
{
    [Fact]
    public async Task A_short_word_of_a_search_matches_no_generated_id()
    {
        string[] ids =
        [
            "01a2c01a-cc99-7f42-8a31-5be0c7d19e03", // a node
            "1a2c01acc9900000042b7e19c05d3aa6f18", // .NET
            "1a2c01acc99-3139657509-4207-918273645", // JavaScript
            "9f31c0de42ab77e05c18d6b3", // import
            "9f31c0de42ab77e05c18d6b3-2",
            "order-of-the-year-2026-42-1", // a person
        ];
        foreach (var (index, id) in ids.Index())
        {
            await Send("PUT", $"{Orders}/{id}", Order(index + 1));
        }

        await OpenOrders();

        await Field("Search").FillAsync("42");
        await Expect(Ids).ToHaveTextAsync(["6"]);
        await Field("Search").FillAsync("273645");
        await Expect(Ids).ToHaveTextAsync(["3"]);
    }
}
