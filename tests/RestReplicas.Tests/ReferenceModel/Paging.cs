using RestReplicas.Tests.Api.Http;
using RestReplicas.Tests.Api.Queries;

namespace RestReplicas.Tests.ReferenceModel;

/// <summary>
/// Reads lists page after page, as Link leads, while other steps change documents. What a page shows is there at that moment, and a document
/// that stays as it is appears once.
/// </summary>
internal sealed class Paging(World world, Reading reading)
{
    private readonly Dictionary<int, Walk> _readers = [];

    public async Task Do(PageStep step)
    {
        if (!_readers.Remove(step.Reader, out var walk))
        {
            var query = string.Join('&', new[] { step.Filter, Parameter("sort", step.Sort), Parameter("fields", step.Fields), $"limit={step.Limit}" }.Where(part => part.Length > 0));
            walk = new(step, $"/v1/{step.Collection}?{query}", [.. world.Matching(step.Collection, step.Filter).Select(item => (item.Id, item.Stored.Version))]);
        }

        for (var page = 0; page < step.Pages && walk.Url is not null; page++)
        {
            if (!await Read(walk))
            {
                return;
            }
        }

        if (walk.Url is not null)
        {
            _readers[step.Reader] = walk;
            return;
        }

        var stayed = walk.First.Where(item => world.Model.Find(new(walk.Step.Collection, item.Id))?.Version == item.Version);
        Assert.Equal([], stayed.Except(walk.Seen.Select(item => (item.Id, item.Stored.Version))).Select(item => $"{item.Id} {item.Version} was there all the time, and on no page"));
    }

    /// <summary>After a restore, what is there may have been away.</summary>
    public void ExpectNothing()
    {
        foreach (var walk in _readers.Values)
        {
            walk.First.Clear();
        }
    }

    /// <summary>Documents have come to match a filter, or ceased to, without a write.</summary>
    public void ExpectNothingOf(string filter)
    {
        foreach (var walk in _readers.Values.Where(walk => walk.Step.Filter == filter))
        {
            walk.First.Clear();
        }
    }

    /// <summary>A new level of the cluster changes the order of times, so lists have to be read again.</summary>
    public void Forget() => _readers.Clear();

    /// <returns>Whether there are more pages, or this was the last one: false if the list was refused.</returns>
    private async Task<bool> Read(Walk walk)
    {
        var step = walk.Step;
        var (current, rows) = (world.Matching(step.Collection, step.Filter), world.Model.RowsOf(step.Collection));
        var mayEndEarly = rows > WorldNodes.MaxScan || step.Filter == World.Invalid; // with a schema, time can end the shortest list
        var level = walk.Url!.Contains("cursor=", StringComparison.Ordinal) ? Level.Unstated : step.Level;
        var inParts = step.Limit % 2 == 0;
        (string, string)[] counting = step.IsCounted ? [QuerySteps.ExactCount] : [];
        (string, string)[] preferences = inParts ? [.. counting, QuerySteps.InParts] : counting;
        var answer = await reading.Ask("GET", walk.Url, level, step.Accepted, step.InSession, preferences);
        if (answer.Status == 409)
        {
            Assert.True(world.Nodes.IsLost(answer.IsProblem(409, "write-lost").Field("position")!), answer.Text); // its link names a position from before a restore
            return false;
        }

        if (answer.Status == 422)
        {
            answer.IsProblem(422, "needs-index");
            Assert.True(mayEndEarly && (step.Sort.Length > 0 || !inParts), $"{rows} documents can be read");
            return false;
        }

        Assert.Equal("Accept-Encoding", answer.Is(200)["Vary"]);
        Assert.Matches(
            """^((list;dur=[0-9]+\.[0-9]|, count);desc="[0-9]+ documents read, (without an index|index by-[a-z](, by-[a-z])*)"){1,2}$""",
            answer["Server-Timing"]);
        Assert.Contains(answer["Content-Encoding"], new[] { null, Reading.NameOf(step.Accepted) });
        using var page = JsonDocument.Parse(CompressionTests.Decoded(answer));
        var items = page.RootElement.GetProperty("items").EnumerateArray().ToList();
        Assert.InRange(items.Count, 0, step.Limit);
        foreach (var item in items)
        {
            var (id, version) = (item.GetProperty("id").GetString()!, item.GetProperty("version").GetString()!);
            var stored = current.Find(one => one.Id == id).Stored;
            Assert.True(stored?.Version == version, $"{id} {version} is listed, and there is {stored}");
            Assert.Equal(stored.Document.Only(step.Fields).Text, item.GetProperty("document").GetRawText());
            world.Nodes.AssertTime(version, item.GetProperty("updatedAt").GetString());
            world.Nodes.AssertTime(stored.Expiry, item.TryGetProperty("expiresAt", out var expires) ? expires.GetString() : null);
            Assert.True(walk.Seen is [] || World.OrderOf(step.Sort).Compare(walk.Seen[^1], (id, stored)) < 0, $"{id} comes after {walk.Seen.LastOrDefault()}");
            walk.Seen.Add((id, stored));
        }

        if (step.IsCounted)
        {
            var (count, isExact) = (page.RootElement.GetProperty("count").GetInt32(), page.RootElement.GetProperty("countIsExact").GetBoolean());
            var isAllowedPart = inParts && mayEndEarly && count <= current.Count;
            Assert.True(isExact ? count == current.Count : isAllowedPart, $"{count} of {current.Count}, {isExact}");
        }

        var next = page.RootElement.GetProperty("next").GetString();
        if (JsonQuery.IsIn(step.Filter))
        {
            Assert.Null(answer["Link"]); // a link cannot carry a body
            walk.Url = next is null ? null : $"{walk.Url.Split("&cursor=")[0]}&cursor={next}";
            return true;
        }

        walk.Url = answer["Link"]?.Split('<', '>')[1];
        Assert.Equal(next is null, walk.Url is null);
        Assert.True(next is null || (walk.Url!.EndsWith($"&cursor={next}", StringComparison.Ordinal) && answer["Link"] == $"<{walk.Url}>; rel=\"next\""), $"{next} {answer["Link"]}");
        return true;
    }

    private static string Parameter(string name, string value) => value.Length == 0 ? "" : $"{name}={value}";

    /// <param name="first">What matched when it began.</param>
    private sealed class Walk(PageStep step, string url, List<(string Id, string Version)> first)
    {
        public PageStep Step => step;

        public List<(string Id, string Version)> First => first;

        public List<(string Id, Stored Stored)> Seen { get; } = [];

        /// <summary>Of the next page; null: there is none.</summary>
        public string? Url { get; set; } = url;
    }
}
