using System.Net.ServerSentEvents;

namespace RestReplicas.Tests.ReferenceModel;

/// <summary>Reads the feed, and compares it with what the model did. Its readers go on where they stopped, as programs do that are stopped for a while.</summary>
/// <param name="open">It began at that position.</param>
internal sealed class ChangeFeedSteps(World world, EventStreamClient open, string start)
{
    private readonly Dictionary<int, string> _readers = [];

    /// <summary>The position up to which the open page has received all changes.</summary>
    private string _told = start;

    private ModelStore Model => world.Model;

    public async Task Do(FollowStep step)
    {
        for (var page = 0; page < step.Pages; page++)
        {
            var since = _readers.GetValueOrDefault(step.Reader, "0");
            var url = $"/v1/{(step.Collection is { } only ? $"{only}/" : "")}_changes?{(step.WithDocuments ? "include=document&" : "")}since={since}";
            var last = Model.Events.LastOrDefault().Key;
            var answer = await world.Nodes.Ask("GET", $"{url}&limit={step.Limit}", inSession: true);
            if (answer.Status is 409 or 410)
            {
                _readers[step.Reader] = CheckErrorAndGetResumePosition(answer, since);
                return;
            }

            var (next, more) = (answer.Is(200).Field("next")!, answer.Json.GetProperty("more").GetBoolean());
            Assert.Equal(("no-store", "Accept"), (answer["Cache-Control"], answer["Vary"]));
            world.Nodes.Saw(next);
            await SyncModelWithFeed(next);
            Assert.True(more || last <= ModelStore.IndexOf(next), $"the page ends at {next}, and says that there is no more, but {last} is");
            var expected = Between(since, next, step.Collection, step.WithDocuments);
            Assert.InRange(answer.Json.GetProperty("events").GetArrayLength(), 0, step.Limit);
            Assert.Equal(expected.Where(one => one.Emptied is not null).Select(one => one.Emptied), answer.Json.GetProperty("emptied").EnumerateArray().Select(name => name.GetString()));
            var events = expected.Where(one => one.Emptied is null).ToList();
            Assert.Equal(events.Select(one => Say(one, step.WithDocuments)), answer.Json.GetProperty("events").EnumerateArray().Select(Say));
            if (step.Streams && expected.Count > 0)
            {
                await Stream(url, since, expected, step.WithDocuments);
            }

            _readers[step.Reader] = next;
            if (!more)
            {
                return;
            }
        }
    }

    /// <summary>Checks that the open page has received all changes, in order.</summary>
    /// <param name="isAll">Waits until it has received the last change.</param>
    public async Task Check(bool isAll)
    {
        while (open.Received.TryDequeue(out var item) || (isAll && Between(_told, "9.999999999", null).Count > 0))
        {
            if (item.EventId is not { } id)
            {
                await Eventually.Holds(
                    () => !open.Received.IsEmpty, () => $"the open page was not told what came after {_told}", TimeSpan.FromSeconds(30));
                continue;
            }

            if (item.EventType == "reset")
            {
                Assert.True(world.Nodes.IsLost(_told) || Model.SentSince(_told) > WorldNodes.LogBytes, $"{_told} is there, and the page was told that it is not");
            }
            else if (!world.Nodes.IsLost(id)) // received before a backup was restored
            {
                await SyncModelWithFeed(id);
                Assert.Equal(Between(_told, id, null).Select(one => Say(one, true)), item.EventType == "bookmark" ? [] : [Say(item)]);
            }

            _told = id;
            world.Nodes.Saw(id);
        }
    }

    /// <summary>
    /// Learns what a request for many documents has changed. Returns the changes that it has left out, each of which must want a value that
    /// another document held before or after the request.
    /// </summary>
    public async Task<List<IntendedChange>> LearnChanges(IEnumerable<IntendedChange> meant)
    {
        var before = Model with { };
        var leftOut = meant.ToList();
        await SyncModelWithFeed(expected: leftOut);
        Assert.DoesNotContain(leftOut, change => !HasClash(before, change) && !HasClash(Model, change));
        return leftOut;

        static bool HasClash(ModelStore state, IntendedChange change) =>
            state.ResultOf(change) is { } left && state.ClashesOf(change.At, left).Any();
    }

    /// <summary>Reads on, until the model has all events up to that position. It does not know when rows are removed that nobody sees any more.</summary>
    /// <param name="expected">What a request may have changed, in that order. Those that are found are removed.</param>
    public async Task SyncModelWithFeed(string? through = null, List<IntendedChange>? expected = null)
    {
        for (var more = true; through is null ? more : ModelStore.IndexOf(Model.Known) < ModelStore.IndexOf(through);) // a node may not have it yet
        {
            var page = (await world.Nodes.Ask("GET", $"/v1/_changes?include=document&limit=1000&since={Model.Known}", inSession: true)).Is(200);
            foreach (var told in page.Json.GetProperty("events").EnumerateArray())
            {
                Take(told, expected);
            }

            var next = page.Field("next")!;
            Assert.Equal(Between(Model.Known, next, null).Where(one => one.Emptied is null).Select(one => Say(one, true)), page.Json.GetProperty("events").EnumerateArray().Select(Say));
            (Model.Known, more) = (next, page.Json.GetProperty("more").GetBoolean());
        }
    }

    private void Take(JsonElement told, List<IntendedChange>? expected)
    {
        var position = told.GetProperty("position").GetString()!;
        if (Model.Events.ContainsKey(ModelStore.IndexOf(position)))
        {
            return;
        }

        List<(DocumentAt At, bool IsDeleted)> changed =
        [
            .. told.GetProperty("changes").EnumerateArray().Select(change =>
                (new DocumentAt(change.GetProperty("collection").GetString()!, change.GetProperty("id").GetString()!), change.GetProperty("kind").GetString() == "deleted"))
        ];
        Model.Sent += 500 * changed.Count;
        world.Nodes.Saw(position);
        var documents = changed.ConvertAll(change => change.At);

        // Removals come first: the id of a row that was removed in the background may be in use again, and be meant by the request.
        if (changed.TrueForAll(change => change.IsDeleted && Model.HasHiddenRow(change.At, position)))
        {
            documents.ForEach(at => Model.RemoveRow(at, position));
            var author = AuthorOf(told.GetProperty("changes")[0]);
            Model.AddFeedEvent(position, documents.ConvertAll(at => new Changed(at, "deleted", null)), null, author);
            return;
        }

        expected ??= [];
        var asked = expected.FindAll(change => changed.Contains((change.At, change.Kind == Kind.Delete)));
        Assert.True(
            asked.Select(change => change.At).SequenceEqual(documents),
            $"{position} changed {string.Join(", ", documents)}; meant were {string.Join(", ", expected.Select(change => change.At))}");
        Model.Apply(position, asked);
        expected.RemoveAll(asked.ToHashSet().Contains);
    }

    /// <summary>Why there is nothing to read on, and where there is.</summary>
    private string CheckErrorAndGetResumePosition(TestResponse answer, string since)
    {
        if (answer.Status == 409)
        {
            Assert.Equal(since, answer.IsProblem(409, "write-lost").Field("position"));
            Assert.True(world.Nodes.IsLost(since), $"{since} is not lost");
            return "0";
        }

        var oldest = answer.IsProblem(410, "history-gone").Field("oldest")!;
        Assert.True(ModelStore.IndexOf(oldest) > ModelStore.IndexOf(since) && Model.SentSince(since) > WorldNodes.LogBytes, $"what came after {since} is gone, and only {Model.SentSince(since)} bytes ago");
        world.Nodes.Saw(oldest);
        return oldest;
    }

    /// <summary>It ends by itself, after as many events as were asked for.</summary>
    private async Task Stream(string url, string since, List<Event> expected, bool withDocuments)
    {
        var answer = (await world.Nodes.Ask("GET", $"{url}&limit={expected.Count}", true, null, ("Accept", "text/event-stream"))).Is(200);
        Assert.Equal(("no-store", "Accept", "no"), (answer["Cache-Control"], answer["Vary"], answer["X-Accel-Buffering"]));
        if (answer.Text.Contains("event: reset", StringComparison.Ordinal))
        {
            Assert.True(Model.SentSince(since) > WorldNodes.LogBytes, $"{since} is there, and the stream says that it is not");
            return; // each node trims its log by itself
        }

        var told = new List<string>();
        foreach (var lines in answer.Text.Split("\n\n").Select(one => one.Split('\n')).Where(lines => lines.Any(line => line.StartsWith("data: {\"position", StringComparison.Ordinal)) && !lines.Contains("event: bookmark")))
        {
            var data = JsonElement.Parse(lines.Single(line => line.StartsWith("data: ", StringComparison.Ordinal))["data: ".Length..]);
            Assert.Contains($"id: {data.GetProperty("position")}", lines);
            told.Add(Say(new SseItem<string>(data.GetRawText(), lines.Contains("event: emptied") ? "emptied" : null)));
        }

        Assert.Equal(expected.Select(one => Say(one, withDocuments)), told);
    }

    private List<Event> Between(string since, string next, string? collection, bool withDocuments = true) =>
    [
        .. from one in Model.Events
           where one.Key > ModelStore.IndexOf(since) && one.Key <= ModelStore.IndexOf(next)
           let readable = one.Value.Changes.Where(change => !(withDocuments && Model.IsErased(change)))
           let mine = one.Value with { Changes = [.. readable.Where(change => collection is null || change.At.Collection == collection)] }
           where mine.Changes.Count > 0 || (mine.Emptied is { } emptied && (collection ?? emptied) == emptied)
           select mine
    ];

    private string Say(SseItem<string> item)
    {
        var data = JsonElement.Parse(item.Data);
        return item.EventType == "emptied" ? $"{data.GetProperty("position")}: emptied {data.GetProperty("collection")}" : Say(data);
    }

    private string Say(JsonElement told)
    {
        var position = told.GetProperty("position").GetString()!;
        return $"{position}: {string.Join(", ", told.GetProperty("changes").EnumerateArray().Select(change =>
        {
            Assert.Equal(position, change.GetProperty("version").GetString());
            world.Nodes.AssertTime(position, change.GetProperty("updatedAt").GetString());
            var at = new DocumentAt(change.GetProperty("collection").GetString()!, change.GetProperty("id").GetString()!);
            var left = Model.Events[ModelStore.IndexOf(position)].Changes.FirstOrDefault(made => made.At == at)?.Left;
            Assert.Equal(Model.IsErased(at, position) ? null : Model.Events[ModelStore.IndexOf(position)].Author, AuthorOf(change));
            world.Nodes.AssertTime(left?.Expiry, change.TryGetProperty("expiresAt", out var expires) ? expires.GetString() : null);
            return $"{change.GetProperty("kind")} {at.Collection}/{at.Id} {(change.TryGetProperty("document", out var document) ? document.GetRawText() : "")}";
        }))}";
    }

    private static string? AuthorOf(JsonElement change)
    {
        var member = change.GetProperty("kind").GetString() == "deleted" ? "deletedBy" : "updatedBy";
        return change.TryGetProperty(member, out var author) ? author.GetString() : null;
    }

    private static string Say(Event one, bool withDocuments) => one.Emptied is { } emptied ? $"{one.Position}: emptied {emptied}"
        : $"{one.Position}: {string.Join(", ", one.Changes.Select(change => $"{change.Kind} {change.At.Collection}/{change.At.Id} {(withDocuments ? change.Left?.Document.Text : "")}"))}";
}
