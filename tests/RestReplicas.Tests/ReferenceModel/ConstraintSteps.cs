namespace RestReplicas.Tests.ReferenceModel;

/// <summary>Defines and deletes unique indexes and schemas, also while many clients write.</summary>
internal sealed class ConstraintSteps(World world, Writing writing)
{
    /// <summary>The entry that defines an index checks so many rows, also if a few more are written meanwhile.</summary>
    private const int RowsOfOneStep = 190;

    private ModelStore Model => world.Model;

    public Task Do(ConstraintStep step) => step switch
    {
        UniqueStep unique => Define(unique, UniqueConstraint.All[unique.Rule]),
        SchemaStep schema => Define(schema, SchemaConstraint.All[schema.Schema]),
        _ => Drop((DropStep)step),
    };

    /// <summary>Compares the definitions that a node shows with the model's.</summary>
    public async Task Check()
    {
        foreach (var collection in Model.Collections.Order(StringComparer.Ordinal))
        {
            var schema = await Read($"/v1/{collection}/_schema");
            Assert.Equal(Model.Schemas.GetValueOrDefault(collection)?.Json, schema.Status == 404 ? null : schema.Is(200).Text);
            var indexes = (await Read($"/v1/{collection}/_indexes")).Is(200).Json.GetProperty("indexes").EnumerateArray();
            Assert.Equal(Model.Indexes.Where(index => index.Collection == collection).Select(Say).Order(), indexes.Select(Say).Order());
        }

        Task<TestResponse> Read(string url) => world.Nodes.Ask("GET", $"{url}?consistency=linearizable", inSession: true);
    }

    private static string Say(JsonElement index)
    {
        var state = index.GetProperty("state").GetString() is "ready" or "building" ? "" : index.GetProperty("state").GetString();
        return $"{index.GetProperty("name")} {index.GetProperty("paths")} {index.GetProperty("unique")} {state}";
    }

    private string Say(DocumentAt index)
    {
        var unique = Model.UniqueIndexes.GetValueOrDefault(index);
        var paths = JsonSerializer.Serialize(unique?.Rule.Paths ?? [index.Id]);
        return $"by-{index.Id} {paths} {unique is not null} {(unique is { HasFailed: true } ? "failed" : "")}";
    }

    private Task Define(UniqueStep step, UniqueConstraint rule)
    {
        // Between the steps of a check, the outcome of a write depends on how far the check has come, unless it wants no value.
        var isDecidedAtOnce = Model.RowsOf(step.Collection) < RowsOfOneStep;
        var isUnaffected = step.Rule == UniqueConstraint.OfMany && !Model.HasDuplicates(step.Collection, rule);
        var request = new Request("PUT", step.Collection, $"_indexes/by-{rule.Member}", rule.Json);
        return Send(request, step.IsBesideWrites && (isDecidedAtOnce || isUnaffected), answer => Defined(step.Collection, rule, answer));
    }

    private void Defined(string collection, UniqueConstraint rule, TestResponse answer)
    {
        var index = new DocumentAt(collection, rule.Member);
        var found = Model.UniqueIndexes.GetValueOrDefault(index);
        if (found is { HasFailed: false } && found.Rule != rule)
        {
            answer.IsProblem(409, "refused").AssertDetailContains("another name");
        }
        else if (found is { HasFailed: false })
        {
            answer.Is(200);
        }
        else if (Model.Define(index, rule))
        {
            answer.Is(201);
        }
        else
        {
            var ids = answer.Is(409).Json.GetProperty("ids").EnumerateArray().Select(id => id.GetString()!).Distinct();
            var named = ids.Select(id => Model.Find(new(collection, id))?.Document).ToList();
            Assert.True(named is [{ } first, { } second] && rule.HaveCommonValue(first, second), answer.Text);
        }
    }

    private Task Define(SchemaStep step, SchemaConstraint schema)
    {
        var request = new Request("PUT", step.Collection, "_schema", schema.Json);
        return Send(request, step.IsBesideWrites, answer =>
        {
            answer.Is(Model.Schemas.ContainsKey(step.Collection) ? 200 : 201);
            Model.Schemas = Model.Schemas.SetItem(step.Collection, schema);
        });
    }

    private async Task Drop(DropStep step)
    {
        var rules = Model.UniqueIndexes.Keys.Concat(Model.Schemas.Keys.Select(collection => new DocumentAt(collection, "")));
        if (rules.OrderBy(rule => $"{rule}", StringComparer.Ordinal).ToList() is not [_, ..] all)
        {
            return;
        }

        var dropped = all[step.Which % all.Count];
        var isSchema = dropped.Id.Length == 0;
        var request = new Request("DELETE", dropped.Collection, isSchema ? "_schema" : $"_indexes/by-{dropped.Id}", Json: null);
        await Send(request, step.IsBesideWrites, answer =>
        {
            answer.Is(204);
            Model.DeleteIndex(dropped);
            Model.Schemas = isSchema ? Model.Schemas.Remove(dropped.Collection) : Model.Schemas;
        });
    }

    /// <param name="apply">Checks the answer and changes the model, when that has all earlier writes and no later one.</param>
    private async Task Send(Request request, bool isBesideWrites, Action<TestResponse> apply)
    {
        Model.Sent += 3000; // with the steps that check documents and remove unique entries
        if (isBesideWrites)
        {
            await writing.DoBeside(request.Collection, Ask, apply);
        }
        else
        {
            apply(await Ask());
        }

        Task<TestResponse> Ask() => world.Nodes.Ask(request.Method, $"/v1/{request.Collection}/{request.Path}", body: request.Content);
    }

    private sealed record Request(string Method, string Collection, string Path, string? Json)
    {
        public HttpContent? Content() => Json is null ? null : WebNode.Content(Json);
    }
}
