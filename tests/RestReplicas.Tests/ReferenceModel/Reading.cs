using RestReplicas.Tests.Api.Http;

namespace RestReplicas.Tests.ReferenceModel;

/// <summary>Reads documents, and compares them with the model's.</summary>
internal sealed class Reading(World world)
{
    public async Task Do(ReadStep step)
    {
        var found = world.Model.Find(step.At);
        var version = step.Known is ReadPrecondition.Old or ReadPrecondition.InsistsOnOld
            ? world.Model.FindOld(step.At) ?? "1.1"
            : found?.Version ?? "1.1";
        var tag = step.Known == ReadPrecondition.Compressed ? $"\"{version}-gzip\"" : $"\"{version}\"";
        var insists = step.Known is ReadPrecondition.InsistsOnCurrent or ReadPrecondition.InsistsOnOld;
        (string, string)[] known = step.Known == ReadPrecondition.Nothing ? [] : [(insists ? "If-Match" : "If-None-Match", tag)];
        var answer = await Ask(step.IsHead ? "HEAD" : "GET", $"/v1/{step.At.Collection}/{step.At.Id}", step.Level, step.Accepted, step.InSession, known);

        var takesGzip = step.Accepted == BodyCompression.Gzip;
        var isCurrent = found is not null && version == found.Version;
        var status = found is null ? 404 : insists
            ? (isCurrent ? 200 : 412)
            : isCurrent && (step.Known == ReadPrecondition.Current || (step.Known == ReadPrecondition.Compressed && takesGzip)) ? 304 : 200;
        Assert.True(status == answer.Status, $"{answer.Status} instead of {status}: {step.At}, {found}");
        if (status >= 400)
        {
            _ = step.IsHead ? answer : answer.IsProblem(status, status == 404 ? "not-found" : "precondition-failed");
            return;
        }

        var text = found!.Document.Text;
        var coding = System.Text.Encoding.UTF8.GetByteCount(text) < WorldNodes.CompressFrom ? null : NameOf(step.Accepted);
        var has = status == 304 ? (step.Known == ReadPrecondition.Compressed ? "gzip" : null) : coding;
        Assert.Equal((has is null ? $"\"{found.Version}\"" : $"\"{found.Version}-{has}\"", "Accept-Encoding"), (answer["ETag"], answer["Vary"]));
        world.Nodes.AssertTime(found.Version, answer["Last-Modified"], toTheSecond: true);
        world.Nodes.AssertTime(found.Expiry, answer["Replica-Expires"] is "never" ? null : answer["Replica-Expires"]);
        Assert.Equal(status == 304 ? null : coding, answer["Content-Encoding"]);
        Assert.Equal(status == 304 || step.IsHead ? "" : text, CompressionTests.Decoded(answer));
    }

    /// <param name="moment">Null: the present.</param>
    public async Task Do(AggregationStep step, string? moment = null)
    {
        var expected = world.Matching(step.Collection, step.Filter, moment is null ? long.MaxValue : ModelStore.IndexOf(moment))
            .SelectMany(item => item.Stored.Document.GroupsBy(step.Group), (item, group) => (Group: group, item.Stored.Document.N))
            .GroupBy(row => row.Group, row => row.N);
        var parts = (await world.Nodes.Items($"/v1/{step.Collection}/_summary?group={step.Group}&sum=n&min=n&max=n&{step.Filter}".TrimEnd('&'), moment))
            .GroupBy(part => part.GetProperty("by").EnumerateObject().Single().Value.GetRawText());
        Assert.Equal(
            expected.Select(group => (group.Key, group.Count(), group.Sum(), group.Min(), group.Max())).Order(),
            parts.Select(group => (group.Key, group.Sum(part => part.GetProperty("count").GetInt32()), Of(group, "sum").Sum(), Of(group, "min").Min(), Of(group, "max").Max())).Order());

        static IEnumerable<decimal> Of(IEnumerable<JsonElement> group, string total) => group.Select(part => part.GetProperty(total).GetProperty("n").GetDecimal());
    }

    /// <summary>Collections are there as long as they have documents, indexes or a schema.</summary>
    public async Task Count()
    {
        var answer = (await Ask("GET", "/v1", Level.Leader, BodyCompression.None, inSession: true)).Is(200);
        var defined = world.Model.Indexes.Select(index => index.Collection).Union(world.Model.Schemas.Keys);
        var names = world.Model.Collections.Where(name => world.Model.In(name).Any()).Union(defined).Order(StringComparer.Ordinal);
        Assert.Equal(
            names.Select(name => $"{name}: {world.Model.In(name).Count()}"),
            answer.Json.GetProperty("collections").EnumerateArray().Select(one => $"{one.GetProperty("name")}: {one.GetProperty("count")}"));
    }

    public async Task<TestResponse> Ask(
        string method, string path, Level level, BodyCompression accepted, bool inSession, params IEnumerable<(string, string)> headers)
    {
        var parameter = level switch
        {
            Level.Leader or Level.Linearizable => $"consistency={level.ToString().ToLowerInvariant()}",
            Level.MaxStaleness => "maxStaleness=60000",
            Level.MinPosition when world.Model.Events.Count > 0 => $"minPosition={world.Model.Events.Last().Value.Position}",
            _ => "",
        };
        var url = parameter.Length == 0 ? path : $"{path}{(path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}{parameter}";
        (string, string)[] own = [.. NameOf(accepted) is { } name ? [("Accept-Encoding", name)] : Array.Empty<(string, string)>(), .. level == Level.MaxAge ? [("Cache-Control", "max-age=60")] : Array.Empty<(string, string)>()];
        var answer = await world.Nodes.Ask(method, url, inSession, null, [.. headers, .. own]);
        if (answer.Status == 409)
        {
            return answer;
        }

        CheckStaleness(answer, level);
        var ofCookie = answer["Set-Cookie"] is null ? "" : ", private";
        var ofExpiry = answer["Expires"] is null ? "" : ", max-age=0";
        Assert.Equal(answer.Status >= 400 ? "no-store" : $"no-cache{ofExpiry}{ofCookie}", answer["Cache-Control"]);
        return answer;
    }

    /// <summary>A node that has just joined or installed a snapshot knows no bound. It still answers reads that ask for none.</summary>
    private void CheckStaleness(TestResponse answer, Level level)
    {
        var staleness = answer["Replica-Staleness"]!;
        if (staleness == "unknown" && world.Nodes.AreSeveral && level is Level.Unstated or Level.Leader or Level.MinPosition)
        {
            Assert.Null(answer["Age"]);
            return;
        }

        Assert.Matches(level == Level.Linearizable ? @"^0\.000$" : @"^\d+\.\d{3}$", staleness);
        var seconds = decimal.Parse(staleness, CultureInfo.InvariantCulture);
        Assert.Equal(Math.Ceiling(seconds), decimal.Parse(answer["Age"]!, CultureInfo.InvariantCulture));
    }

    public static string? NameOf(BodyCompression accepted) =>
        accepted switch { BodyCompression.Gzip => "gzip", BodyCompression.Brotli => "br", _ => null };
}
