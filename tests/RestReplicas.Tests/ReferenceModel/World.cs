using RestReplicas.Tests.ReferenceModel.Generated;
using RestReplicas.Tests.ReferenceModel.Naive;

namespace RestReplicas.Tests.ReferenceModel;

/// <summary>A store that goes on: each step meets what those before it have left. All answers are compared with the model.</summary>
internal sealed class World : IAsyncDisposable
{
    /// <summary>The filter for documents that do not fit the present schema.</summary>
    public const string Invalid = ".valid=false";

    private static readonly string?[] Actors = ["ann", null, "Jörg/2", "bo"];

    private readonly Writing _writing;
    private readonly Reading _reading;
    private readonly Paging _paging;
    private readonly ChangeFeedSteps _following;
    private readonly BulkRequestSteps _selecting;
    private readonly HistorySteps _past;
    private readonly MalformedRequestSteps _refusals;
    private readonly ExportImportSteps _moving;
    private readonly ConstraintSteps _ruling;
    private readonly UpdateSteps _updating;
    private (byte[] File, string Through, ModelStore Model)? _backup;

    private readonly EventStreamClient _open;

    private World(WorldNodes nodes, string start)
    {
        (Nodes, Model, _open) = (nodes, new(nodes), new(nodes.Url, start));
        (_writing, _reading, _following, _moving) = (new(this), new(this), new(this, _open, start), new(this));
        (_paging, _selecting, _past, _refusals) = (new(this, _reading), new(this, _following), new(this, _reading, _following), new(this));
        _ruling = new(this, _writing);
        _updating = new(this);
    }

    public WorldNodes Nodes { get; }

    public ModelStore Model { get; private set; }

    /// <summary>Null: the store did what it promises. Else what it did instead, and after how many steps.</summary>
    public static async Task<(int Steps, string Difference)?> FindDifference(int voters, IReadOnlyList<Step> steps)
    {
        var nodes = await WorldNodes.Start(voters);
        await using var world = new World(nodes, (await nodes.Ask("GET", "/v1/_changes")).Field("next")!);
        var done = 0;
        try
        {
            foreach (var step in steps)
            {
                done++;
                nodes.Actor = Actors[done % Actors.Length];
                var changesMany = step is EmptyStep or BulkChangeStep or TimeStep or RestoreStep or HistoryStep { Restores: true };
                await (changesMany ? world.CheckCountsAndDocuments() : Task.CompletedTask);
                await world.Do(step);
                await (changesMany ? world.CheckCountsAndDocuments() : Task.CompletedTask);
                await (step is ConstraintStep or RestoreStep or RestartStep ? world._ruling.Check() : Task.CompletedTask);
            }

            await world.End();
            return null;
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            return (done, e is Xunit.Sdk.XunitException ? e.Message : e.ToString());
        }
    }

    /// <param name="before">In the state before that entry.</param>
    public List<(string Id, Stored Stored)> Matching(string collection, string filters, long before = long.MaxValue)
    {
        var each = filters.Split('&', StringSplitOptions.RemoveEmptyEntries);
        return [.. Model.In(collection, before).Where(item => each.All(filter => Matches(item.Stored.Document, filter)))];

        bool Matches(SmallDocument document, string filter) =>
            filter == Invalid ? !Model.Fits(collection, document) : Holds(document.Text, filter);
    }

    public static Comparer<(string Id, Stored Stored)> OrderOf(string sort)
    {
        var order = NaiveOrder.Of(sort);
        return Comparer<(string Id, Stored Stored)>.Create((a, b) => order.Compare(SampleOf(a), SampleOf(b)));

        static SampleDocument SampleOf((string Id, Stored Stored) item) => SampleDocument.Parse(item.Id, item.Stored.Document.Text);
    }

    private static bool Holds(string json, string filter)
    {
        var document = SampleDocument.Parse("", json);
        if (JsonQuery.IsIn(filter))
        {
            return NaiveFilter.AtLevel(ClusterLevel.Newest).Matches(document, JsonElement.Parse(filter[JsonQuery.Where.Length..]));
        }

        var name = filter.Split('=')[0].Split('[', ']');
        var condition = new UrlCondition(name[0], name.ElementAtOrDefault(1) ?? "eq", Value: filter.Split('=')[1]);
        return condition.Holds(document);
    }

    private Task Do(Step step) => step switch
    {
        WriteStep write => _writing.Do(write),
        FirstMatchStep update => _updating.Do(update),
        UpsertStep upsert => _updating.Do(upsert),
        BurstStep burst => Do(burst),
        OutcomeStep outcome => _writing.Do(outcome),
        ReadStep read => _reading.Do(read),
        PageStep page => _paging.Do(page),
        FollowStep follow => Do(follow),
        BulkChangeStep select => _selecting.Do(select),
        EmptyStep empty => _selecting.Do(empty),
        MalformedRequestStep odd => _refusals.Do(odd),
        HistoryStep past => _past.Do(past),
        DeleteVersionsStep forget => _past.Do(forget),
        AggregationStep sum => _reading.Do(sum),
        RepeatBulkRequestStep again => _selecting.Do(again),
        IndexStep index => Do(index),
        ConstraintStep rule => Do(rule),
        MoveStep move => _moving.Do(move),
        TimeStep time => Pass(TimeSpan.FromHours(time.Hours)),
        RestartStep restart => Nodes.Restart(restart.Gently, WriteMuch),
        BackupStep => BackUp(),
        RestoreStep => Restore(),
        _ => throw new InvalidOperationException($"{step}"),
    };

    private async Task Do(BurstStep step)
    {
        await _writing.Do(step);
        await _reading.Count(); // at the leader: the session has seen what the others wrote
        await _following.SyncModelWithFeed(); // before the log is trimmed
    }

    private async Task Do(ConstraintStep step)
    {
        await _ruling.Do(step);
        _paging.ExpectNothingOf(Invalid);
        await _reading.Count(); // at the leader: the session has seen what the others wrote
    }

    /// <summary>So much that a node needs a snapshot that did not get it.</summary>
    private async Task WriteMuch()
    {
        for (var part = 0; part < 6; part++)
        {
            await Do(new BurstStep("many", 500, 150));
        }
    }

    private async Task Do(FollowStep step)
    {
        await _following.Do(step);
        await _following.Check(isAll: false);
    }

    private async Task Do(IndexStep step)
    {
        var (at, url) = (new DocumentAt(step.Collection, step.Path), $"/v1/{step.Collection}/_indexes/by-{step.Path}");
        var wasThere = Model.Indexes.Contains(at);
        var answer = await Nodes.Ask(step.IsThere ? "PUT" : "DELETE", url, false, () => step.IsThere ? WebNode.Json(Encoding.UTF8.GetBytes($$"""{"path":"{{step.Path}}"}""")) : null);
        if (step.IsThere && Model.UniqueIndexes.GetValueOrDefault(at) is { Rule.Paths.Length: > 1 })
        {
            answer.IsProblem(409, "refused");
            return;
        }

        Assert.Equal((step.IsThere, wasThere) switch { (true, false) => 201, (true, true) => 200, (false, false) => 404, _ => 204 }, answer.Status);
        Assert.Equal(answer.Status == 201 ? url : null, answer["Location"]);
        if (step.IsThere)
        {
            Model.Indexes = Model.Indexes.Add(at);
        }
        else
        {
            Model.DeleteIndex(at);
        }
    }

    private Task Pass(TimeSpan time) => Nodes.AdvanceTime(time, async () =>
    {
        var tick = new WriteStep(
            [new(Kind.Put, new("clock", "tick"), Guard.None, 1)],
            false,
            KeyUse.None,
            0,
            Acknowledged.Unstated,
            BodyCompression.None,
            PreferReturn.Unstated,
            true);
        Model.NoteExpired();
        await _writing.Do(tick);
        return DateTimeOffset.Parse((await Nodes.Ask("GET", "/v1/clock/tick", inSession: true)).Is(200)["Last-Modified"]!, CultureInfo.InvariantCulture) > Nodes.Now.AddMinutes(-1);
    });

    private async Task BackUp()
    {
        var (file, through) = await Nodes.BackUp();

        // A backup without a log is like a log that has been trimmed up to it.
        var model = Model with { Known = through, Sent = Model.Sent + WorldNodes.LogBytes + 1 };
        _backup = (file, through, model);
    }

    private async Task Restore()
    {
        if (_backup is var (file, through, model))
        {
            await Nodes.Restore(file, ModelStore.IndexOf(through), _open);
            Model = model with { Moments = [], Undoable = [] }; // a backup has no former versions
            _paging.ExpectNothing();
            _moving.Forget();
            await Pass(TimeSpan.FromMinutes(2)); // so that the next write begins a history
        }
    }

    /// <summary>Reads some documents just before and just after they change: what is kept in memory is then of the moment before.</summary>
    private async Task CheckCountsAndDocuments()
    {
        await _reading.Count();
        foreach (var at in StepGenerator.Documents)
        {
            await _reading.Do(new(at, ReadPrecondition.Nothing, Level.Unstated, BodyCompression.None, IsHead: false, InSession: true));
        }
    }

    /// <summary>Whatever was done, all ways of looking tell the same in the end.</summary>
    private async Task End()
    {
        foreach (var collection in Model.Collections)
        {
            await _paging.Do(new(
                -1, int.MaxValue, collection, "", "", "", 1000, Level.Unstated, BodyCompression.None, IsCounted: true, InSession: true));
        }

        await _following.SyncModelWithFeed();
        await _following.Do(new(-1, int.MaxValue, null, WithDocuments: true, 1000, Streams: false));
        await _following.Check(isAll: true);
        await _reading.Count();
        await _ruling.Check();
    }

    public async ValueTask DisposeAsync()
    {
        await _open.DisposeAsync();
        await _moving.DisposeAsync();
        await Nodes.DisposeAsync();
    }
}
