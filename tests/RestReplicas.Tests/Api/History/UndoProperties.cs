using RestReplicas.Model.History;
using RestReplicas.Model.Values;

namespace RestReplicas.Tests.Api.History;

/// <summary>
/// In a cluster where people work, nothing is sampled. Random requests come a second apart, and the past is compared with a list of all
/// states: at every position and time, with every version and its authors, and after undoing any change of many documents.
/// </summary>
[Tier(Tier.Full)]
public sealed class UndoProperties
{
    private const int Steps = 150;

    private static readonly string[] Ids = ["a", "b", "c", "d", "e"];
    private static readonly string?[] Actors = [null, "ann", "bo"];

    private readonly List<(string Position, string Time, Dictionary<string, Version> Before)> _moments = [];
    private readonly List<(string At, string Until)> _undoable = [];
    private readonly Dictionary<string, Version> _present = [];
    private readonly Dictionary<string, List<Version>> _versions = Ids.ToDictionary(id => id, _ => new List<Version>());
    private readonly Dictionary<string, long> _lastChange = [];
    private WebNode _node = null!;
    private Random _random = null!;
    private string? _actor;

    private string? Author => _actor is null ? null : $"/{_actor}";

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task After_random_writes_every_earlier_state_is_readable_and_bulk_changes_can_be_undone(int seed)
    {
        await using var cluster = await WebCluster.Start(1);
        _node = await cluster.Leader();
        _random = new Random(seed);
        for (var step = 0; step < Steps; step++)
        {
            _node.Clock.MillisecondsAhead += 1000;
            _actor = Actors[_random.Next(Actors.Length)];
            await (_random.Next(10) switch
            {
                < 3 => Put(),
                < 4 => Delete(),
                < 6 => Batch(),
                < 7 => ChangeByFilter(),
                < 8 when step % 3 == 0 => Empty(),
                _ => Undo(),
            });
        }

        foreach (var (position, time, before) in _moments)
        {
            Assert.Equal(Describe(before), await ReadAt(position));
            Assert.Equal(Describe(before), await ReadAt(time));
        }

        foreach (var (id, versions) in _versions)
        {
            var items = (await _node.Get($"/v1/things/{id}/_versions?limit=1000")).Is(200).Json.GetProperty("items").EnumerateArray();
            var expected = versions.Select(version => $"{version.Describe()} {version.DeletedBy}").Reverse();
            Assert.Equal(expected, items.Select(item => $"{Describe(item)} {Text(item, "deletedBy")}"));
        }
    }

    private static long IndexOf(string position) => long.Parse(position.Split('.')[1], CultureInfo.InvariantCulture);

    private static string? Text(JsonElement item, string name) => item.TryGetProperty(name, out var value) ? value.GetString() : null;

    private static string Describe(JsonElement item) =>
        $"{Text(item, "version")} {item.GetProperty("document").GetProperty("n")} {Text(item, "expiresAt")} {Text(item, "updatedBy")}";

    private static List<string> Describe(Dictionary<string, Version> state) =>
        [.. state.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => $"{pair.Key} {pair.Value.Describe()}")];

    private async Task<List<string>> ReadAt(string at)
    {
        var items = (await _node.Get($"/v1/things?.at={at}")).Is(200).Json.GetProperty("items").EnumerateArray();
        return [.. items.Select(item => $"{Text(item, "id")} {Describe(item)}")];
    }

    private Content DrawContent() => new(_random.Next(4), _random.Next(3) == 0 ? $"21{_random.Next(10, 12)}-01-01T00:00:00.000Z" : null);

    private async Task Put()
    {
        var id = Ids[_random.Next(Ids.Length)];
        var content = DrawContent();
        var query = content.ExpiresAt is null ? "" : $"?expires={content.ExpiresAt}";
        await Record(await Send("PUT", $"/v1/things/{id}{query}", content.Json), new() { [id] = content });
    }

    private async Task Delete()
    {
        if (_present.Keys.Order(StringComparer.Ordinal).ElementAtOrDefault(_random.Next(Ids.Length)) is { } id)
        {
            await Record(await Send("DELETE", $"/v1/things/{id}"), new() { [id] = null });
        }
    }

    private async Task Batch()
    {
        var changes = Ids.Where(_ => _random.Next(2) == 0).DefaultIfEmpty("a")
            .ToDictionary(id => id, id => _present.ContainsKey(id) && _random.Next(3) == 0 ? null : DrawContent());
        var operations = changes.Select(change => change.Value switch
        {
            null => $$"""{"op":"delete","collection":"things","id":"{{change.Key}}"}""",
            { ExpiresAt: null } put => $$"""{"op":"put","collection":"things","id":"{{change.Key}}","document":{{put.Json}}}""",
            var put =>
                $$"""{"op":"put","collection":"things","id":"{{change.Key}}","expires":"{{put.ExpiresAt}}","document":{{put.Json}}}""",
        });
        await Record(await Send("POST", "/v1/_batch", $$"""{"operations":[{{string.Join(',', operations)}}]}"""), changes);
    }

    private async Task ChangeByFilter()
    {
        var least = _random.Next(4);
        var isPatch = _random.Next(2) == 0;
        var matches = _present.Where(pair => pair.Value.Content.N >= least);
        var changes = matches.ToDictionary(pair => pair.Key, pair => isPatch ? pair.Value.Content with { N = 0 } : null);
        await Record(await Send(isPatch ? "PATCH" : "DELETE", $"/v1/things?n[gte]={least}", isPatch ? """{"n":0}""" : null), changes);
    }

    private async Task Empty() =>
        await Record(await Send("DELETE", "/v1/things?all=true"), _present.Keys.ToDictionary(id => id, _ => default(Content)));

    /// <summary>Documents that the request has changed or deleted come back, unless somebody has changed them since.</summary>
    private async Task Undo()
    {
        if (_undoable.Count == 0)
        {
            return;
        }

        var (at, until) = _undoable[^(1 + _random.Next(Math.Min(3, _undoable.Count)))];
        var before = _moments.Find(moment => moment.Position == at).Before;
        var changes = before
            .Where(then => _lastChange[then.Key] < IndexOf(until) && _present.GetValueOrDefault(then.Key)?.Content != then.Value.Content)
            .ToDictionary(then => then.Key, then => (Content?)then.Value.Content);
        var answer = await Send("POST", $"/v1/things/_restore?.at={at}&.until={until}");
        Assert.Equal($"{changes.Count}", answer.Field("restored"));
        await Record(answer, changes);
    }

    private async Task<TestResponse> Send(string method, string path, string? json = null)
    {
        (string, string)[] headers = _actor is null ? [] : [("Replica-Actor", _actor)];
        var answer = await _node.Send(method, path, json is null ? null : WebNode.Json(Encoding.UTF8.GetBytes(json)), headers);
        Assert.True(answer.Status < 300 || answer.Field("type") == "incomplete", answer.Text);
        return answer;
    }

    /// <param name="changes">The new content of each document; null if it is deleted.</param>
    private async Task Record(TestResponse answer, Dictionary<string, Content?> changes)
    {
        if (changes.Count == 0)
        {
            return;
        }

        var position = answer["Replica-At"] ?? answer["Replica-Position"]!;
        var time = Rfc3339.Of(_node.Reader.AppliedEntry(PointInTime.Parse(position)!.Position!.Value)!.Timestamp);
        _moments.Add((position, time, new(_present)));
        if (answer["Replica-Until"] is { } until)
        {
            _undoable.Add((position, until));
        }

        foreach (var (id, content) in changes)
        {
            _lastChange[id] = IndexOf(position);
            if (content is null)
            {
                _present[id].DeletedBy = Author;
                _present.Remove(id);
            }
            else
            {
                _present[id] = new Version(position, content, Author);
                _versions[id].Add(_present[id]);
            }
        }

        await Task.Delay(1, Cancelled); // so that no two requests have the same time
    }

    private sealed record Content(int N, string? ExpiresAt)
    {
        public string Json => $$"""{"n":{{N}}}""";
    }

    private sealed class Version(string position, Content content, string? author)
    {
        public Content Content => content;

        public string? DeletedBy { get; set; }

        public string Describe() => $"{position} {content.N} {content.ExpiresAt} {author}";
    }
}
