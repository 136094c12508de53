using Microsoft.Extensions.Logging.Abstractions;
using RestReplicas.Api.Access;
using RestReplicas.Telemetry;

namespace RestReplicas.Tests.Api.Access;

/// <summary>Generated files of keys, one after the other, beside a model that says who may do what.</summary>
public sealed class KeysFileSequenceTests : FolderTest
{
    private static readonly string[] Names = ["a", "b", "c"];
    private static readonly string[] Scopes = ["read", "write", "read,write"];
    private static readonly string[] Reachable = ["orders", "books"];

    /// <summary>JSON, null if the member is missing; and which of <see cref="Reachable"/> the key then reaches.</summary>
    private static readonly (string? Json, string[] Reaches)[] Collections =
    [
        (null, Reachable), ("\"*\"", Reachable), ("\"orders\"", ["orders"]), ("\"b*\"", ["books"]), ("\"books,orders\"", Reachable),
        ("\"\"", []), ("\",\"", []), ("\" \"", []), ("null", []), ("[]", []), ("{}", []),
    ];

    [Fact, Tier(Tier.Full)]
    public async Task An_invalid_keys_file_is_reported_until_fixed_and_the_last_valid_API_keys_stay_in_effect()
    {
        var seed = int.TryParse(Environment.GetEnvironmentVariable("SEED"), out var asked) ? asked : 1;
        TestContext.Current.TestOutputHelper?.WriteLine($"SEED={seed}");
        var random = new Random(seed);
        var path = Path.Combine(Folder, "keys.json");
        await using var node = await WebNode.StartAlone(Folder);
        var ring = new KeyRing();
        using var log = new AccessLog(node.Services.GetService(typeof(EventJournal)) as EventJournal ?? throw new InvalidOperationException(), NullLogger<AccessLog>.Instance);
        var file = new KeysFile(new() { KeysFile = path }, ring, log);
        Write("{}");
        file.Load();

        var rights = new Dictionary<string, Entry>();
        for (var step = 0; step < 300; step++)
        {
            var held = Names.ToDictionary(name => name, name => ring.Find(Keys.Of(name)));
            var before = rights;
            var next = Names.Where(_ => random.Next(4) > 0).ToDictionary(name => name, _ => new Entry(Pick(Scopes), Pick(Collections)));
            var isBroken = random.Next(4) == 0;
            var text = $"{{{string.Join(',', next.Select(key => key.Value.Json(key.Key)))}}}";
            Write(isBroken ? Pick([text[..^1], text.Replace("Scopes", "Scope", StringComparison.Ordinal) + "x", "", """{"a":{"Hash":"x","Scopes":"read"}}"""]) : text);
            rights = isBroken ? before : next;

            file.Refresh(); // content counts when it is found twice
            for (var i = 0; i < 3; i++)
            {
                Assert.Equal(
                    isBroken || next.Values.Any(entry => entry.Collections.Reaches.Length == 0),
                    file.Refresh()?.Detail.Contains(path, StringComparison.Ordinal) ?? false);
            }

            foreach (var name in Names)
            {
                var key = ring.Find(Keys.Of(name));
                Assert.Equal(rights.ContainsKey(name), key is not null);
                if (rights.TryGetValue(name, out var entry))
                {
                    Assert.Equal(entry.Scopes.Split(','), ((KeyScopes[])[KeyScopes.Read, KeyScopes.Write]).Where(key!.Has).Select(scope => scope.ToWords()));
                    Assert.Equal(entry.Collections.Reaches.Order(), Reachable.Where(key.Includes).Order());
                }

                if (held[name] is { } former && (entry is null || entry.Scopes != before[name].Scopes || !entry.Collections.Reaches.Order().SequenceEqual(before[name].Collections.Reaches.Order())))
                {
                    await Eventually.Holds(() => former.Revoked.IsCancellationRequested);
                }
                else if (entry is not null && entry == before.GetValueOrDefault(name))
                {
                    Assert.Same(held[name], key);
                    Assert.False(key!.Revoked.IsCancellationRequested);
                }
            }
        }

        T Pick<T>(T[] all) => all[random.Next(all.Length)];

        void Write(string content) => File.WriteAllText(path, content);
    }

    [Theory]
    [InlineData("\"\"")]
    [InlineData("\",\"")]
    [InlineData("null")]
    [InlineData("[]")]
    [InlineData("{}")]
    public void A_keys_file_with_an_empty_Collections_value_is_refused_at_startup(string collections)
    {
        var content = System.Text.Encoding.UTF8.GetBytes($"{{{new Entry("read", (collections, [])).Json("shop")}}}");
        var thrown = Assert.Throws<StartupException>(() => KeysFile.Parse("keys.json", content, new Dictionary<string, KeyOptions>()));
        Assert.StartsWith("keys.json: shop:Collections ", thrown.Message, StringComparison.Ordinal);
    }

    private sealed record Entry(string Scopes, (string? Json, string[] Reaches) Collections)
    {
        public string Json(string name) =>
            $"{JsonSerializer.Serialize(name)}:{{\"Hash\":\"{Keys.Hash(Keys.Of(name))}\",\"Scopes\":\"{Scopes}\"{(Collections.Json is { } json ? $",\"Collections\":{json}" : "")}}}";
    }
}
