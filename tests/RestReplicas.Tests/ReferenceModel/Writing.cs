namespace RestReplicas.Tests.ReferenceModel;

/// <summary>Sends writes, and compares each answer with what the model says.</summary>
internal sealed class Writing(World world)
{
    /// <summary>The leader's own entry: no document ever has it.</summary>
    private const string NoVersion = "1.1";

    private readonly List<(string Position, Decided Decided, bool IsBatch)> _decided = [];
    private int _keys;

    private ModelStore Model => world.Model;

    public async Task Do(WriteStep step)
    {
        List<IntendedChange> changes = [.. step.Parts.Select(Mean)];
        var request = WriteRequest.Of(step, changes);
        var earlier = step.Key is KeyUse.Repeated or KeyUse.Taken ? Model.FindKey(step.Back) : null;
        (request, changes) = earlier is not null && step.Key == KeyUse.Repeated ? (earlier.Request, [.. earlier.Changes]) : (request, changes);
        var key = step.Key == KeyUse.None ? null : earlier?.Key ?? $"key-{++_keys}";
        var known = key is null ? null : Model.FindKey(key);
        var packing = request.Method == "DELETE" ? BodyCompression.None : step.Packing;

        Model.Sent += request.Body.Length + 500;
        var answer = await world.Nodes.Ask(request.Method, request.Url(step.Acks), step.InSession, () => request.Pack(packing), [.. request.Headers(key, step.Wanted)]);
        Assert.Equal("no-store", answer["Cache-Control"]);
        if (request.Illegal(step.Acks, key) is { Count: > 0 } illegal)
        {
            Assert.Contains(answer.IsProblem(400, "invalid-request").Field("parameter"), illegal);
            Assert.Equal((null, null), (answer["Replica-Position"], answer["Replica-Acks"]));
            return;
        }

        Assert.Matches("^[1-9]/[1-9]$", answer["Replica-Acks"]);
        if (known is not null && !request.IsSameAs(known.Request))
        {
            answer.IsProblem(422, "idempotency-mismatch");
            return;
        }

        var isAnsweredEarly = step.Acks == Acknowledged.Leader && !changes.Exists(change => Model.HasRule(change.At.Collection));
        JsonElement? outcome = isAnsweredEarly ? await OutcomeOf(answer) : null;
        var decided = known?.Decided ?? Decide(request.Step, changes, answer, outcome);
        if (outcome is { } told)
        {
            Tells(told, decided, request.Step.IsBatch);
        }
        else
        {
            new WriteResponseChecker(answer, decided, step.Wanted, known is not null, Model).Check(request.Step.IsBatch);
        }

        if (known is null)
        {
            Model.NoteUndoable(answer);
            _decided.Add((decided.Position, decided, request.Step.IsBatch));
            if (key is not null)
            {
                Model.Remember(new(key, request, changes, decided));
            }
        }
    }

    /// <summary>What became of an earlier write can be asked later, too.</summary>
    public async Task Do(OutcomeStep step)
    {
        if (_decided.Count > 0 && _decided[^(1 + (step.Back % _decided.Count))] is var (position, decided, isBatch))
        {
            var fate = (await world.Nodes.Ask("GET", $"/v1/_positions/{position}?consistency=leader")).Is(200);
            var state = fate.Field("state");
            Assert.True(world.Nodes.IsLost(position) ? state is "lost" or "unknown" : state == "committed", $"{position} is {state}"); // unknown: a cluster restored since then has an earlier term
            if (fate.Json.GetProperty("outcome") is { ValueKind: JsonValueKind.Object } outcome)
            {
                Tells(outcome, decided, isBatch);
            }
            else
            {
                Assert.True(world.Nodes.IsLost(position) || Model.SentSince(position) > WorldNodes.LogBytes, $"what became of {position} is not kept");
            }
        }
    }

    /// <summary>Many clients write at the same time. Each document has a <c>u</c> of its own.</summary>
    public Task Do(BurstStep step) => DoConcurrently(step.Writes, i =>
    {
        var number = i * 7 % step.Ids;
        return Put(new(step.Collection, $"m{number:D3}"), (i % SmallDocument.Variants) + (SmallDocument.Variants * (number + 1)));
    });

    /// <summary>Sends a request while many clients write the few documents of a collection.</summary>
    /// <param name="apply">Is called with the answer, between the writes before and after its position.</param>
    public Task DoBeside(string collection, Func<Task<TestResponse>> send, Action<TestResponse> apply)
    {
        const int Writes = 60;
        var documents = Array.FindAll(StepGenerator.Documents, at => at.Collection == collection);
        return DoConcurrently(
            Writes, i => i == Writes / 3 ? (send, apply) : Put(documents[i % documents.Length], i % SmallDocument.Variants));
    }

    /// <summary>Sends requests from many clients. Positions say in which order they were done.</summary>
    private static async Task DoConcurrently(int count, Func<int, (Func<Task<TestResponse>> Send, Action<TestResponse> Apply)> request)
    {
        var done = new ConcurrentBag<(TestResponse Answer, Action<TestResponse> Apply)>();
        var next = 0;
        await Task.WhenAll(Enumerable.Range(0, 32).Select(async _ =>
        {
            while (Interlocked.Increment(ref next) is var i && i <= count)
            {
                var (send, apply) = request(i);
                done.Add((await send(), apply));
            }
        }));
        foreach (var (answer, apply) in done.OrderBy(one => ModelStore.IndexOf(one.Answer["Replica-Position"]!)))
        {
            apply(answer);
        }
    }

    private (Func<Task<TestResponse>> Send, Action<TestResponse> Apply) Put(DocumentAt at, int value)
    {
        return (() => world.Nodes.Put($"/v1/{at.Collection}/{at.Id}", SmallDocument.Of(value).Text), Apply);

        void Apply(TestResponse answer)
        {
            var position = answer["Replica-Position"]!;
            IntendedChange[] changes = [new(Kind.Put, at, null, false, value)];
            Model.Sent += 1000;
            answer.Is(Model.FindRefusal(changes)?.Status ?? Model.Apply(position, changes)[0].Status);
            world.Nodes.Wrote(position);
        }
    }

    private IntendedChange Mean(Part part)
    {
        // A post has no document before it: its id is told by the answer.
        var at = part.Kind == Kind.Post ? part.At with { Id = "" } : part.At;
        var version = part.Guard switch
        {
            Guard.Current or Guard.Compressed => Model.Find(at)?.Version ?? NoVersion,
            Guard.Old => Model.FindOld(at) ?? NoVersion,
            Guard.Any => "*",
            _ => null,
        };
        var expires = part.Life switch
        {
            ExpiryChoice.FiveHours => "5h",
            ExpiryChoice.TenHours => "10h",
            ExpiryChoice.Day => "1d",
            ExpiryChoice.Moment => WorldNodes.Text(world.Nodes.Now.AddHours(10)),
            _ => null,
        };
        return new(part.Kind, at, version, part.Guard == Guard.Absent, part.Value, part.Kind is Kind.Delete or Kind.Check ? null : expires);
    }

    private Decided Decide(WriteStep step, List<IntendedChange> changes, TestResponse answer, JsonElement? outcome)
    {
        var position = answer["Replica-Position"]!;
        world.Nodes.Wrote(position);
        if (Model.FindRefusal(changes) is { } refused)
        {
            return new(position, refused, []);
        }

        var named = changes.Select((change, i) => change.Kind == Kind.Post ? change with { At = change.At with { Id = MintedId(i) } } : change).ToList();
        return new(position, null, Model.Apply(position, named));

        string MintedId(int number) =>
            outcome is { } told ? (changes.Count > 1 ? told.GetProperty("results")[number] : told).GetProperty("id").GetString()!
            : step.IsBatch ? answer.Is(200).Json.GetProperty("results")[number].GetProperty("id").GetString()!
            : answer.Is(201)["Location"]!.Split('/')[^1];
    }

    /// <summary>Of a write that was accepted, once it is decided.</summary>
    private async Task<JsonElement> OutcomeOf(TestResponse accepted)
    {
        Assert.Equal((202, $"/v1/_positions/{accepted["Replica-Position"]}", null), (accepted.Status, accepted["Location"], accepted["ETag"]));
        TestResponse? fate = null;
        await Eventually.Holds(async () => (fate = (await world.Nodes.Ask("GET", accepted["Location"]!)).Is(200)).Field("state") == "committed");
        return fate!.Json.GetProperty("outcome");
    }

    /// <summary>What the client would have been told.</summary>
    private static void Tells(JsonElement outcome, Decided decided, bool isBatch)
    {
        var status = decided.Refused?.Status ?? (decided.Made is [var only] ? only.Status : 200);
        Assert.Equal((status, decided.Refused?.Type), (outcome.GetProperty("status").GetInt32(), outcome.GetProperty("type").GetString()));
        if (isBatch && decided.Refused is { } refused)
        {
            Assert.Contains(outcome.GetProperty("operation").GetInt32(), refused.Numbers);
        }
    }
}
