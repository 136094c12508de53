namespace RestReplicas.Tests.ReferenceModel;

/// <summary>Reads what was there before many documents were changed at once, and brings back what is gone.</summary>
internal sealed class HistorySteps(World world, Reading reading, ChangeFeedSteps feed)
{
    private readonly Restoring _restoring = new(world, feed);

    private ModelStore Model => world.Model;

    public async Task Do(HistoryStep step)
    {
        if (step.Restores && step.Back % 2 == 0 && Model.Undoable.Count > 0)
        {
            var (at, until) = Model.Undoable[^(1 + (step.Back % Model.Undoable.Count))];
            await Undo(step.Question, at, until);
        }

        if (Model.Moments.Count == 0)
        {
            return;
        }

        // Not every position is a restore point: the refusal names the last one before it.
        var ((collection, filter, _), asked) = (step.Question, Model.Moments[^(1 + (step.Back % Model.Moments.Count))]);
        var first = await world.Nodes.Ask("GET", $"/v1/{collection}?.at={asked}", inSession: true, body: null, ("Prefer", "partial"));
        var moment = first.Status == 200 ? asked : first.IsProblem(422, "no-restore-point").Field("before")!;
        var before = ModelStore.IndexOf(moment);
        Assert.InRange(before, 1, ModelStore.IndexOf(asked));
        Assert.True(moment == asked || !Model.Undoable.Exists(change => change.At == asked), $"{asked} has no moment of its own");

        var sort = Model.IdsOf(collection) > WorldNodes.MaxScan || step.Sort.Length == 0 ? "-.id" : step.Sort; // the past has no indexes
        Assert.Equal(
            world.Matching(collection, filter, before).Order(World.OrderOf(sort)).Select(item => $"{item.Id} {Say(item.Stored)}"),
            (await world.Nodes.Items($"/v1/{collection}?limit=30&sort={sort}&{filter}".TrimEnd('&'), moment)).Select(item => $"{item.GetProperty("id")} {Say(item)}"));
        await reading.Do(step.Question, moment);
        foreach (var at in StepGenerator.Documents.Where(at => at.Collection == collection))
        {
            var answer = await world.Nodes.Ask("GET", $"/v1/{at.Collection}/{at.Id}?.at={moment}", inSession: true);
            Assert.Equal(Model.Find(at, before)?.Document.Text, answer.Status == 404 ? null : answer.Is(200).Text);
            await CheckVersions(at, Model.Find(at, before));
        }

        if (step.Restores)
        {
            await Restore(collection, moment, RestoreFilter(step.Question));
        }
    }

    public async Task Do(DeleteVersionsStep step)
    {
        await feed.Check(isAll: true); // the open page gets the content while it is there
        var answer = (await world.Nodes.Ask("DELETE", $"/v1/{step.At.Collection}/{step.At.Id}/_versions")).Is(204);
        Model.Forget(step.At, answer["Replica-Position"]!);
        await CheckVersions(step.At, null);
    }

    /// <summary>Those that no moment had may be left out.</summary>
    /// <param name="ofMoment">One that a moment had.</param>
    private async Task CheckVersions(DocumentAt at, Stored? ofMoment)
    {
        var (items, present) = (await world.Nodes.Items($"/v1/{at.Collection}/{at.Id}/_versions?limit=2"), Model.Find(at));
        var told = items.Select(item => item.GetProperty("version").GetString()).ToHashSet();
        Assert.Equal(
            Model.VersionsOf(at).Where(one => one == present || one == ofMoment || told.Contains(one.Version)).Select(one => (Say(one), one == present)),
            items.Select(item => (Say(item), item.GetProperty("until").ValueKind == JsonValueKind.Null)));
    }

    private static string RestoreFilter(AggregationStep question) => JsonQuery.IsIn(question.Filter) ? question.Filter : "n[exists]=true";

    private static string Say(Stored stored) => $"{stored.Version} {stored.Document.Text} {stored.Author}";

    private static string Say(JsonElement item) =>
        $"{item.GetProperty("version")} {item.GetProperty("document").GetRawText()} "
        + (item.TryGetProperty("updatedBy", out var author) ? author.GetString() : "");

    /// <summary>Gives back what a change of many documents has changed or deleted, unless somebody has changed it since.</summary>
    private async Task Undo(AggregationStep question, string at, string until)
    {
        var collection = question.Collection;
        var all = JsonQuery.IsIn(question.Filter) ? """where={"n":{"$exists":true}}""" : "n[exists]=true";
        var expected = new List<IntendedChange>();
        foreach (var document in Model.DocumentsOf(collection))
        {
            var then = Model.FindToUndo(document, ModelStore.IndexOf(at));
            var now = Model.Find(document);
            var isRestorable = then is not null && !(then.Expiry?.At <= world.Nodes.Now);
            var differs = (now?.Document.Text, now?.Expiry) != (then?.Document.Text, then?.Expiry);
            if (isRestorable && differs && Model.LastChange(document, then!) < ModelStore.IndexOf(until))
            {
                expected.Add(new(Kind.Put, document, null, false, 0) { Former = then });
            }
        }

        var pages = await _restoring.Do($"/v1/{collection}/_restore?.at={at}&.until={until}&{all}", expected);
        pages.ForEach(Model.NoteUndoable);
    }

    /// <summary>Those that are there stay, whatever they have become.</summary>
    private async Task Restore(string collection, string moment, string filter)
    {
        var then = world.Matching(collection, filter, ModelStore.IndexOf(moment));
        var gone = then.Where(item => Model.Find(new(collection, item.Id)) is null)
            .Where(item => !(item.Stored.Expiry?.At <= world.Nodes.Now)).ToList();
        var skipped = then.Count(item => Model.Find(new(collection, item.Id)) is { } now && now.Document.Text != item.Stored.Document.Text);
        skipped += then.Count(item => Model.Find(new(collection, item.Id)) is null) - gone.Count; // their expiry time has passed
        var expected = gone.ConvertAll(
            item => new IntendedChange(Kind.Put, new(collection, item.Id), null, false, 0) { Former = item.Stored });
        var confirmation = JsonQuery.IsIn(filter) ? "&all=true" : "";
        var pages = await _restoring.Do($"/v1/{collection}/_restore?.at={moment}&{filter}{confirmation}", expected);
        Assert.Equal(skipped, pages.Sum(page => page.Json.GetProperty("skipped").GetInt32()));
    }
}
