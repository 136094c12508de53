using RestReplicas.Tests.ReferenceModel.Generated;

namespace RestReplicas.Tests.ReferenceModel;

/// <summary>Sends updates of a first match and upserts, and compares each response with the model.</summary>
internal sealed class UpdateSteps(World world)
{
    private const string Life = "5h";

    private int _keys;

    private ModelStore Model => world.Model;

    public async Task Do(FirstMatchStep step)
    {
        var first = world.Matching(step.Collection, JsonQuery.Where + step.Where).Order(World.OrderOf(step.Sort)).FirstOrDefault();
        var answer = await Send(step, ("where", step.Where), ("sort", step.Sort.Length == 0 ? null : Dice.Quote(step.Sort)));
        if (answer.Field("type") == "needs-index")
        {
            Assert.True(Model.IdsOf(step.Collection) >= WorldNodes.MaxScan, answer.Text);
        }
        else if (first.Stored is null)
        {
            answer.IsProblem(404, "not-found");
        }
        else
        {
            CheckWrite(step, answer, first.Id, first.Stored.Document);
        }
    }

    public async Task Do(UpsertStep step)
    {
        var u = step.U?.ToString(CultureInfo.InvariantCulture);
        var where = Dice.ObjectOf([(".id", step.Id is null ? null : Dice.Quote(step.Id)), ("u", u)]);
        var answer = await Send(step, ("where", where), ("upsert", "true"));

        var (id, stored) = Model.In(step.Collection)
            .SingleOrDefault(item => step.Id is null ? HasIndex(step) && item.Stored.Document.Raw("u") == u : item.Id == step.Id);
        if (step.Id is null && !HasIndex(step))
        {
            answer.IsProblem(400, "invalid-request");
        }
        else if (stored is null)
        {
            CheckWrite(step, answer, step.Id, new SmallDocument(u is null ? [] : [("u", u)]));
        }
        else if (u is not null && stored.Document.Raw("u") != u)
        {
            Assert.Equal(stored.Version, answer.IsProblem(412, "precondition-failed").Field("current"));
        }
        else
        {
            CheckWrite(step, answer, id, stored.Document);
        }
    }

    private bool HasIndex(UpsertStep step) => Model.UniqueIndexes.GetValueOrDefault(new(step.Collection, "u")) is { HasFailed: false };

    /// <param name="id">Null if the node generates it.</param>
    private void CheckWrite(UpdateStep step, TestResponse answer, string? id, SmallDocument before)
    {
        var after = before.Updated(step.Value);
        var at = new DocumentAt(step.Collection, id ?? "");
        var change = new IntendedChange(Kind.Put, at, IfMatch: null, IfAbsent: false, 0, step.Expires ? Life : null) { Updated = after };
        if (Model.FindRefusal([change]) is { } refused)
        {
            answer.IsProblem(refused.Status, refused.Type);
            return;
        }

        Assert.True(answer.Status < 300, answer.Text);
        var isBatch = step is UpsertStep { IsBatch: true };
        var item = isBatch ? answer.Json.GetProperty("results")[0] : answer.Json;
        var told = item.GetProperty("id").GetString()!;
        var position = answer["Replica-Position"]!;
        world.Nodes.Wrote(position);
        var made = Model.Apply(position, [change with { At = at with { Id = id ?? told } }])[0];
        Model.NoteUndoable(answer);

        Assert.Equal((made.Status, made.At.Id), (isBatch ? item.GetProperty("status").GetInt32() : answer.Status, told));
        Assert.Equal((position, after.Text), (item.GetProperty("version").GetString(), item.GetProperty("document").GetRawText()));
        if (!isBatch)
        {
            Assert.Equal(world.Nodes.Author, answer.Field("updatedBy"));
            world.Nodes.AssertTime(position, answer.Field("updatedAt"));
            world.Nodes.AssertTime(Model.Find(made.At)!.Expiry, answer.Field("expiresAt"));
        }
    }

    private async Task<TestResponse> Send(UpdateStep step, params (string Name, string? Json)[] own)
    {
        (string, string?)[] fields =
            [.. own, ("update", SmallDocument.UpdateText(step.Value)), ("expires", step.Expires ? Dice.Quote(Life) : null)];
        var operation = Dice.ObjectOf([("op", Dice.Quote("patch")), ("collection", Dice.Quote(step.Collection)), .. fields]);
        var (url, body) = step is UpsertStep { IsBatch: true }
            ? ("/v1/_batch", $$"""{"operations":[{{operation}}]}""")
            : ($"/v1/{step.Collection}/_update", Dice.ObjectOf(fields));
        (string, string)[] key = step.HasKey ? [("Idempotency-Key", $"update-{++_keys}")] : [];

        var answer = await Ask();
        if (step.HasKey && answer.Status < 300)
        {
            var again = await Ask();
            Assert.Equal((answer.Status, "true"), (again.Status, again["Idempotency-Replayed"]));
            Assert.Equal(answer.Text, again.Text);
        }

        return answer;

        Task<TestResponse> Ask()
        {
            Model.Sent += 1000;
            (string, string)[] headers = [.. key, ("Prefer", "return=representation")];
            return world.Nodes.Ask("POST", url, inSession: true, () => WebNode.Content(body), headers);
        }
    }
}
