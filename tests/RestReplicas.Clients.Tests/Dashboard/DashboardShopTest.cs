using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>A test with orders as a shop's program writes them: with lines, times in UTC and generated ids.</summary>
public abstract class DashboardShopTest(ServedCluster served) : DashboardTest(served)
{
    private protected const string Tea = """{"sku":"tea-1","quantity":2,"price":4.50}""";
    private protected const string Mug = """{"sku":"mug-7","quantity":1,"price":12}""";

    /// <summary>The name of this test's collection.</summary>
    private protected string Orders { get; } = $"orders{Guid.NewGuid():N}"[..14];

    /// <param name="changes">An object with other or further fields.</param>
    private protected static string Order(int number, string changes = "{}")
    {
        var order = JsonNode.Parse(
            $$"""
            {"customer":"Ida Falk","number":{{number}},"status":"open","placedAt":"2026-12-27T10:00:00Z",
             "lines":[{{Tea}},{{Mug}}],"total":21}
            """)!;
        foreach (var (name, value) in JsonNode.Parse(changes)!.AsObject())
        {
            order[name] = value?.DeepClone();
        }

        return order.ToJsonString(new() { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
    }

    /// <summary>Stores the orders, and returns their paths.</summary>
    private protected async Task<List<string>> Place(params IEnumerable<string> orders)
    {
        var operations = orders.Select(order => $$"""{"op":"post","collection":"{{Orders}}","document":{{order}}}""");
        var response = await Send("POST", "_batch", $$"""{"operations":[{{string.Join(',', operations)}}]}""");
        return [.. JsonNode.Parse(response)!["results"]!.AsArray().Select(result => $"{Orders}/{result!["id"]}")];
    }

    /// <summary>Sorts by number, because ids of the same millisecond have no order.</summary>
    private protected async Task OpenOrders()
    {
        await Open($"data/{Orders}?sort=number");
        await Expect(Ids.First).ToBeVisibleAsync();
    }

    /// <summary>Stores an order, opens its editor, and returns its path.</summary>
    private protected async Task<string> Edit(string order)
    {
        var paths = await Place(order);
        await OpenOrders();
        await Ids.First.ClickAsync();
        await Button("Edit").ClickAsync();
        return paths[0];
    }

    private protected async Task Save()
    {
        await Button("Save").ClickAsync();
        await Expect(Button("Edit")).ToBeVisibleAsync();
    }

    private protected ILocator Radio(string name) => Page.GetByRole(AriaRole.Radio, new() { Name = name });
}
