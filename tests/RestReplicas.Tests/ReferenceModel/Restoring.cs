namespace RestReplicas.Tests.ReferenceModel;

/// <summary>Previews a restore, carries it out, and checks what both say about the rules.</summary>
internal sealed class Restoring(World world, ChangeFeedSteps feed)
{
    private const int MaxNamed = 100;

    private ModelStore Model => world.Model;

    /// <summary>Returns the answers of all pages.</summary>
    /// <param name="meant">What would be restored without unique indexes.</param>
    public async Task<List<TestResponse>> Do(string url, List<IntendedChange> meant)
    {
        CheckPreview(await Pages($"{url}&preview=true&limit=1000"), meant);

        var before = Model with { };
        var pages = await Pages(url);
        var leftOut = await feed.LearnChanges(meant);
        var restored = meant.Except(leftOut).ToList();
        Assert.Equal((restored.Count, leftOut.Count), (Sum(pages, "restored"), Sum(pages, "conflicts")));
        Assert.Empty(Model.FindExchanges(leftOut).Select(change => change.At));
        Assert.Equal(CountInvalid(restored), Sum(pages, "invalid"));
        foreach (var (id, clash) in Conflicts(pages))
        {
            var change = Assert.Single(leftOut, change => change.At.Id == id);
            Assert.Contains(clash, ClashesOf(before, change).Concat(ClashesOf(Model, change)));
        }

        return pages;
    }

    private static int Sum(List<TestResponse> pages, string member) => pages.Sum(page => page.Json.GetProperty(member).GetInt32());

    private static IEnumerable<Clash> ClashesOf(ModelStore state, IntendedChange change) =>
        state.ClashesOf(change.At, change.Former!.Document);

    private static IEnumerable<(string Id, Clash Clash)> Conflicts(List<TestResponse> pages) => pages.SelectMany(page =>
    {
        var named = page.Json.GetProperty("conflicting").EnumerateArray().ToList();
        Assert.Equal(Math.Min(Sum([page], "conflicts"), MaxNamed), named.Count);
        return named.Select(one => ($"{one.GetProperty("id")}", new Clash($"{one.GetProperty("index")}", $"{one.GetProperty("holder")}")));
    });

    /// <summary>Conflicts among the restored documents depend on steps and pages, so only those with others are certain.</summary>
    private void CheckPreview(List<TestResponse> pages, List<IntendedChange> meant)
    {
        var byId = meant.ToDictionary(change => change.At.Id);
        var items = pages.SelectMany(page => page.Json.GetProperty("items").EnumerateArray());
        var listed = items.Select(item => Assert.Contains($"{item.GetProperty("id")}", byId)).ToList();
        Assert.Equal((meant.Count - listed.Count, CountInvalid(listed)), (Sum(pages, "conflicts"), Sum(pages, "invalid")));
        Assert.DoesNotContain(listed.SelectMany(change => ClashesOf(Model, change)), clash => !byId.ContainsKey(clash.Holder));
        foreach (var (id, clash) in Conflicts(pages).Where(conflict => !byId.ContainsKey(conflict.Clash.Holder)))
        {
            Assert.Contains(clash, ClashesOf(Model, byId[id]));
        }
    }

    private int CountInvalid(List<IntendedChange> changes) =>
        changes.Count(change => !Model.Fits(change.At.Collection, change.Former!.Document));

    private async Task<List<TestResponse>> Pages(string url)
    {
        var pages = new List<TestResponse>();
        for (var cursor = ""; cursor is not null;)
        {
            var page = await world.Nodes.Ask("POST", url + cursor);
            pages.Add(cursor == "" ? page.IsFinishedChange() : page.Is(200));
            cursor = pages[^1].Field("next") is { } next ? $"&cursor={next}" : null;
        }

        return pages;
    }
}
