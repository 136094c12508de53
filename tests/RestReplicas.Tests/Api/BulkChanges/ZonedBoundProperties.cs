namespace RestReplicas.Tests.Api.BulkChanges;

/// <summary>The bound is a date, a time and an offset, with arbitrary text around the offset.</summary>
public sealed class ZonedBoundProperties(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private const int MaxTextBytes = 128;

    /// <summary>Text before the offset has no digit and no name of UTC, because the first offset counts.</summary>
    private static readonly string[] Words =
        [" ", "  ", "+", "-", ":", ".", ",", "[", "]", "(", ")", "/", "\"", "\\", "%", "\n", "\0", "é", "東京", "🕙", "JST", "m=", "T", "x"];

    private static readonly string[] AnyText = [.. Words, "0", "1", "59", "+0100", "-03:30", "Z", "UTC", "GMT+8", "2027-01-01T00:00:00Z"];

    private static readonly int[] Offsets = [-480, -210, 0, 60, 345, 540];
    private static readonly int[] Distances = [-86_400, -20_000, -3_600, -20, 0, 20, 3_600, 20_000, 86_400];
    private static readonly string[] Relations = ["lt", "lte", "gt", "gte"];

    [Fact]
    public async Task A_deletion_is_right_or_refused()
    {
        var seed = int.TryParse(Environment.GetEnvironmentVariable("SEED"), out var given) ? given : 1;
        var random = new Random(seed);
        await fixture.Node.Until(status => status.View.Level >= ClusterLevel.UniqueFilters);
        var refusals = 0;
        var cases = TestSelection.IsQuickRun ? 150 : 1000;

        for (var i = 0; i < cases; i++)
        {
            refusals += await IsRefused($"seed{seed}-case{i}", random) ? 1 : 0;
        }

        Assert.InRange(refusals, cases / 10, cases * 9 / 10);
    }

    private static T One<T>(Random random, T[] choices) => choices[random.Next(choices.Length)];

    private static string Text(Random random, string[] parts, int maxBytes)
    {
        var bytes = 0;
        var drawn = random.GetItems(parts, random.Next(60));
        return string.Concat(drawn.TakeWhile(part => (bytes += Encoding.UTF8.GetByteCount(part)) <= maxBytes));
    }

    private static string Print(DateTimeOffset time, Random random)
    {
        var before = Text(random, Words, random.Next(MaxTextBytes));
        var after = Text(random, AnyText, MaxTextBytes - Encoding.UTF8.GetByteCount(before));
        var offset = time.ToString("zzz", CultureInfo.InvariantCulture).Replace(":", One(random, [":", ""]), StringComparison.Ordinal);
        var local = time.ToString(One(random, ["s", "yyyy-MM-dd HH:mm:ss"]), CultureInfo.InvariantCulture);
        return local + before + offset + after.TrimEnd('\0'); // "less than x and a zero" is another way to say "at most x"
    }

    private static bool Holds(string relation, int distance) => relation switch
    {
        "lt" => distance < 0,
        "lte" => distance <= 0,
        "gt" => distance > 0,
        _ => distance >= 0,
    };

    private async Task<bool> IsRefused(string collection, Random random)
    {
        var meant = new DateTimeOffset(2026, 12, 22, random.Next(24), 30, 30, TimeSpan.FromMinutes(One(random, Offsets)));
        var storedOffset = random.Next(2) == 0 ? meant.Offset : TimeSpan.FromMinutes(One(random, Offsets));
        var distances = random.GetItems(Distances, 4).Distinct().Order().ToList();
        var puts = distances.Select(distance => new
        {
            op = "put",
            collection,
            id = $"d{distance}",
            document = new { at = meant.AddSeconds(distance).ToOffset(storedOffset) },
        });
        (await fixture.Node.Post("/v1/_batch", JsonSerializer.Serialize(new { operations = puts }))).Is(200);
        var relation = One(random, Relations);
        var bound = Print(meant, random);
        var where = new JsonObject { ["at"] = new JsonObject { [$"${relation}"] = bound } };

        var deletion = random.Next(2) == 0
            ? await fixture.Node.Send("DELETE", $"/v1/{collection}?at[{relation}]={Uri.EscapeDataString(bound)}")
            : await fixture.Node.Post($"/v1/{collection}/_delete", $$"""{"where":{{where.ToJsonString()}}}""");

        var isRefused = deletion.Status == 400;
        var expected = distances.Where(distance => isRefused || !Holds(relation, distance)).Select(distance => $"d{distance}");
        var left = (await fixture.Node.Get($"/v1/{collection}")).Json.GetProperty("items").EnumerateArray();
        var isRight = expected.ToHashSet().SetEquals(left.Select(item => item.GetProperty("id").GetString()!));

        // A deletion without matches is not judged, and deletes nothing.
        var deletesNothing = deletion.Field("deleted") == "0";
        Assert.True(isRight || deletesNothing, $"{collection}: {where.ToJsonString()} on times at {storedOffset}: {deletion.Text}");
        return isRefused;
    }
}
