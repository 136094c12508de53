using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Updates;

/// <summary><c>SEED</c> and <c>ROUNDS</c> choose other and more updates.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class UpdateProperties(ServedCluster cluster)
{
    private static readonly int Seed = Setting("SEED");
    private static readonly string[] Words = ["a", "b", "new", "x.y", "$inc", "0", "$"];
    private static readonly string[] Ways = ["id", "version", "batch", "batch-version", "all", "first", "up-id", "up-batch", "up-first"];

    [Theory]
    [InlineData("default")]
    [InlineData("pascal-case-without-nulls")]
    [InlineData("source-generated")]
    public async Task An_update_gives_the_object_that_the_same_change_gives_in_memory(string format)
    {
        var random = new Random((Seed * 100) + format.Length);
        var options = new ReplicaStoreOptions { Nodes = string.Join(',', cluster.Urls), Timeout = Eventually.Limit };
        if (format == "pascal-case-without-nulls")
        {
            options.SerializerOptions.PropertyNamingPolicy = null;
            options.SerializerOptions.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull;
        }

        using var store = new ReplicaStore(options);
        var name = $"updates-{format}";
        var profiles = format == "source-generated" ? store.Collection(name, ProfileJson.Default.Profile) : store.Collection<Profile>(name);
        await profiles.PutSchemaAsync(cancellationToken: Cancelled);
        await profiles.PutIndexAsync("name", p => p.Name, unique: true, cancellationToken: Cancelled);
        for (var round = 0; round < 72 * Setting("ROUNDS"); round++)
        {
            var id = $"p{round}";
            var way = Ways[round % Ways.Length];
            var isUpsert = way.StartsWith("up-", StringComparison.Ordinal);
            var before = new Document<Profile>(id, new() { Name = id }, Version: "");
            JsonNode? stored = null;
            if (!isUpsert || random.Next(2) == 0)
            {
                Draw(random, count: 12, isUpsert: true).ForEach(change => change.InMemory(before.Value));
                before.Value.Lines.Insert(0, new() { Sku = "b", Count = 3 });
                stored = JsonSerializer.SerializeToNode(before.Value, options.SerializerOptions)!;
                Age(stored.AsObject(), random, respells: true);
                await store.Collection<JsonNode>(name).PutAsync(id, stored, cancellationToken: Cancelled);
                before = (await profiles.GetAsync(id, cancellationToken: Cancelled))!;
            }

            var changes = Draw(random, random.Next(1, 6), isUpsert);
            if (stored is null && changes.Exists(change => change.Text.Contains("Min(p => p.Logins", StringComparison.Ordinal)))
            {
                before.Value.Logins = int.MaxValue; // a new minimum starts with the given value
            }

            changes.ForEach(change => change.InMemory(before.Value));
            void Update(UpdateBuilder<Profile> update) => changes.ForEach(change => change.InCluster(update));

            // The second call repeats the first one's key.
            var error = await Record.ExceptionAsync(() => Send(store, profiles, before, way, Update));
            error ??= await Record.ExceptionAsync(() => Send(store, profiles, before, way, Update));

            var after = await profiles.Where(p => p.Name == id).SingleOrDefaultAsync(Cancelled);
            var expected = JsonSerializer.SerializeToNode(before.Value)!;
            var actual = JsonSerializer.SerializeToNode(after?.Value);
            Assert.True(
                error is null && JsonNode.DeepEquals(expected, actual),
                $"SEED={Seed}, {id}, {way}: {string.Join("; ", changes.Select(change => change.Text))}\nstored {stored?.ToJsonString()}\n"
                + $"expected {expected.ToJsonString()}\nactual {actual?.ToJsonString()}\n{error}");
        }
    }

    private static int Setting(string name) => int.Parse(Environment.GetEnvironmentVariable(name) ?? "1", CultureInfo.InvariantCulture);

    private static Task Send(
        ReplicaStore store, ReplicaCollection<Profile> profiles, Document<Profile> old, string way, Action<UpdateBuilder<Profile>> update)
    {
        var key = profiles.Name + old.Id;
        var upsert = way.StartsWith("up-", StringComparison.Ordinal);
        var version = way.EndsWith("version", StringComparison.Ordinal) ? old.Version : null;
        void Named(UpdateBuilder<Profile> builder) => update(builder.SetOnInsert(p => p.Name, old.Id));
        return way switch
        {
            "all" => profiles.Where(p => p.Name == old.Id).ModifyAsync(update, all: false, key, Cancelled),
            "first" or "up-first" => profiles.Where(p => p.Name == old.Id).ModifyFirstAsync(update, upsert, key, Cancelled),
            "id" or "version" or "up-id" => profiles.ModifyAsync(old.Id, Named, upsert, version, key, Cancelled),
            _ => store.CreateBatch().Modify(profiles, old.Id, Named, upsert, version).ExecuteAsync(key, Cancelled),
        };
    }

    /// <summary>Removes and respells fields, as an earlier type would have written them.</summary>
    private static void Age(JsonObject json, Random random, bool respells)
    {
        foreach (var (name, value) in json.Where(field => field.Key is not ("name" or "Name")).ToList())
        {
            var objects = name is "favorite" or "Favorite" ? [value!.AsObject()] : (value as JsonArray ?? []).OfType<JsonObject>();
            objects.ToList().ForEach(inner => Age(inner, random, respells: value is JsonObject));
            var fate = random.Next(4);
            if (fate < 2)
            {
                json.Remove(name);
            }

            if (fate == 1 && respells)
            {
                json[(char.IsLower(name[0]) ? char.ToUpperInvariant(name[0]) : char.ToLowerInvariant(name[0])) + name[1..]] = value;
            }
        }
    }

    /// <summary>Returns changes of different properties.</summary>
    private static List<Edit> Draw(Random random, int count, bool isUpsert)
    {
        var all = EditsOf(Words[random.Next(Words.Length)], random.Next(-1, 5));
        random.Shuffle(all);
        var possible = all.Where(edit => !isUpsert || !edit.Text.Contains("Lines[0]", StringComparison.Ordinal));
        return [.. possible.DistinctBy(edit => Regex.Match(edit.Text, @"p\.\w+").Value).Take(count)];
    }

    private static Edit[] EditsOf(string word, int n)
    {
        var time = DateTimeOffset.UnixEpoch.AddHours(n).ToOffset(TimeSpan.FromHours(-2 * n));
        return
        [
            new(u => u.Set(p => p.Plan, null), p => p.Plan = null),
            new(u => u.Set(p => p.Bio, null), p => p.Bio = null),
            new(u => u.Set(p => p.Bio, word), p => p.Bio = word),
            new(u => u.Increment(p => p.Credits, n), p => p.Credits += n),
            new(u => u.Max(p => p.Credits, n * 50), p => p.Credits = Math.Max(p.Credits, n * 50)),
            new(u => u.Increment(p => p.Logins, n), p => p.Logins += n),
            new(u => u.Min(p => p.Logins, n), p => p.Logins = Math.Min(p.Logins, n)),
            new(u => u.Increment(p => p.Rank, 0.1m), p => p.Rank = (p.Rank ?? 0) + 0.1m),
            new(u => u.Set(p => p.Rank, null), p => p.Rank = null),
            new(u => u.Min(p => p.SeenAt, time), p => p.SeenAt = p.SeenAt <= time ? p.SeenAt : time),
            new(u => u.Max(p => p.SeenAt, time), p => p.SeenAt = p.SeenAt >= time ? p.SeenAt : time),
            new(u => u.Append(p => p.Tags, word).Append(p => p.Tags, "a"), p => p.Tags.AddRange(word, "a")),
            new(u => u.AddToSet(p => p.Tags, word), p => p.Tags.AddRange(p.Tags.Contains(word) ? [] : [word])),
            new(u => u.RemoveAll(p => p.Tags, word), p => p.Tags.RemoveAll(t => t == word)),
            new(u => u.RemoveAll(p => p.Tags, t => t == word || t == "a"), p => p.Tags.RemoveAll(t => t == word || t == "a")),
            new(u => u.Append(p => p.Notes, word).Append(p => p.Notes, null), p => p.Notes = [.. p.Notes ?? [], word, null]),
            new(u => u.RemoveAll(p => p.Notes, t => t != word), p => p.Notes?.RemoveAll(t => t != word)),
            new(u => u.Set(p => p.Scores, [0, 1, 2, n]), p => p.Scores = [0, 1, 2, n]),
            new(u => u.RemoveAll(p => p.Scores, s => s < 1 || s > n), p => p.Scores.RemoveAll(s => s < 1 || s > n)),
            new(u => u.RemoveAll(p => p.Scores, s => n > 1), p => p.Scores.RemoveAll(s => n > 1)),
            new(u => u.Append(p => p.Lines, new Purchase { Sku = word }), p => p.Lines.Add(new() { Sku = word })),
            new(u => u.RemoveAll(p => p.Lines, l => l.Count < n || l.Sku == "a"), p => p.Lines.RemoveAll(l => l.Count < n || l.Sku == "a")),
            new(u => u.RemoveAll(p => p.Lines, l => l.Sku != word), p => p.Lines.RemoveAll(l => l.Sku != word)),
            new(u => u.Increment(p => p.Lines[0].Count, n), p => p.Lines[0].Count += n),
            new(u => u.Increment(p => p.Favorite.Count, n), p => p.Favorite.Count += n),
            new(u => u.Set(p => p.Favorite.Sku, null), p => p.Favorite.Sku = null),
            new(u => u.Set(p => p.Favorite, new Purchase { Count = n }), p => p.Favorite = new() { Count = n }),
            new(u => u.Increment(p => p.Votes[word], n), p => p.Votes[word] = p.Votes.GetValueOrDefault(word) + n),
            new(u => u.Remove(p => p.Votes[word]), p => p.Votes.Remove(word)),
            new(u => u.Set(p => p.Stock![word], n), p => (p.Stock ??= [])[word] = n),
            new(u => u.Remove(p => p.Stock![word]), p => p.Stock?.Remove(word)),
        ];
    }

    private sealed record Edit(
        Action<UpdateBuilder<Profile>> InCluster,
        Action<Profile> InMemory,
        [System.Runtime.CompilerServices.CallerArgumentExpression(nameof(InCluster))] string Text = "");
}
