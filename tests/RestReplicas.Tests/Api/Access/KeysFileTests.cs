using System.Runtime.CompilerServices;
using RestReplicas.Api.Access;
using RestReplicas.Api.Changes;
using RestReplicas.Telemetry;

namespace RestReplicas.Tests.Api.Access;

/// <summary>The file of <c>Access:KeysFile</c> while a node runs.</summary>
[Tier(Tier.Full)]
public sealed class KeysFileTests : FolderTest, IAsyncLifetime
{
    private static readonly (string, string) Shop = Keys.Header("shop");

    /// <summary>A second, on a machine that has nothing else to do.</summary>
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(60);

    private WebNode _node = null!;

    private string File => Path.Combine(Folder, "keys.json");

    /// <summary>As container secrets are: a link to a link that is replaced.</summary>
    public async ValueTask InitializeAsync()
    {
        Mount("1", Keys.Entry("shop", "read,write"));
        SymbolicLinks.CreateToFile(File, "current");
        _node = Own(await WebNode.StartAlone(Folder, ("Access:KeysFile", File), ("Changes:LongestWait", "00:10:00")));
    }

    [Fact]
    public async Task The_keys_file_is_reloaded_when_replaced_and_an_invalid_or_missing_file_keeps_the_old_keys()
    {
        await Answers(200, Shop);

        Mount("2", Keys.Entry("shop", "read,write", "b")); // behind the links
        await Answers(401, Shop);
        await Answers(200, ("X-Api-Key", Keys.Of("shop", "b")));
        await Eventually.Holds(
            () => _node.Services.GetRequiredService<EventJournal>().Latest(EventJournal.Access, 1) is [var told]
                && JsonDocument.Parse(told.Json).RootElement.GetProperty("changed")[0].GetString().ContainsAll("'shop'", "changed"));

        await System.IO.File.WriteAllTextAsync(File, "{\"shop\": {", Cancelled); // in place
        await Warns("JSON");
        await Answers(200, ("X-Api-Key", Keys.Of("shop", "b")));
        await System.IO.File.WriteAllTextAsync(File, """{"shop": {"Hash": "x", "Scopes": "read"}}""", Cancelled);
        await Warns("shop:Hash");
        System.IO.File.Delete(File);
        await Warns($"'{File}'");
        await Answers(200, ("X-Api-Key", Keys.Of("shop", "b")));

        var next = Path.Combine(Folder, "next");
        await System.IO.File.WriteAllTextAsync(next, "{}", Cancelled); // by rename; nobody may come in then
        System.IO.File.Move(next, File);
        await Answers(401, ("X-Api-Key", Keys.Of("shop", "b")));
        await Eventually.Holds(() => !_node.Node.Warnings.Messages.Any(w => w.Contains("KeysFile", StringComparison.Ordinal)));

        Task Warns(string why) =>
            Eventually.Holds(() => _node.Node.Warnings.Messages.Any(warning => warning.ContainsAll(why, "still valid")));
    }

    [Fact]
    public async Task Revoking_an_API_key_ends_its_open_change_feeds_but_rotating_the_key_does_not()
    {
        await System.IO.File.WriteAllTextAsync(File, Both("a"), Cancelled);
        await Answers(200, Keys.Header("ops"));
        using var changes = await _node.Open("/v1/_changes", Shop, ("Accept", "text/event-stream"));
        using var status = await _node.Open("/cluster/events", Keys.Header("ops"));
        var (ended, stays) = (changes.Content.ReadAsStringAsync(Cancelled), status.Content.ReadAsStringAsync(Cancelled));
        var wait = _node.Get("/v1/_changes?wait=600000", Shop);
        var tail = _node.Services.GetRequiredService<ChangeTail>();
        await Eventually.Holds(() => Volatile.Read(ref ClientsOf(tail)) == 2); // the long poll has passed the check of its key, too

        await System.IO.File.WriteAllTextAsync(File, Both("b").Replace("\"Scopes\": \"read\"", $"\"PreviousHash\": \"{Keys.Hash(Keys.Of("shop"))}\", \"Scopes\": \"read\"", StringComparison.Ordinal), Cancelled);
        await Answers(200, ("X-Api-Key", Keys.Of("shop", "b")));
        await Answers(200, Shop);
        Assert.False(ended.IsCompleted || wait.IsCompleted);

        await System.IO.File.WriteAllTextAsync(File, Both("b"), Cancelled);
        Assert.StartsWith("retry: ", await ended.WaitAsync(Soon, Cancelled), StringComparison.Ordinal); // properly, without an error
        (await wait.WaitAsync(Soon, Cancelled)).Is(200);
        Assert.False(stays.IsCompleted);

        static string Both(string version) => Keys.Entry("shop", "read", version)[..^1] + "," + Keys.Entry("ops", "read,monitor")[1..];
    }

    [Theory]
    [InlineData("[]", "JSON")]
    [InlineData("""{"shop": {}}""", "shop:Hash")]
    [InlineData("""{"shop": {"Hash": "HASH", "Scopes": "read", "Colections": "a"}}""", "shop:Colections", "shop:Collections?")]
    [InlineData("""{"shop": {"Hash": "HASH", "Scopes": "reed"}}""", "shop:Scopes")]
    [InlineData("""{"shop": {"Hash": "HASH", "Scopes": "read", "Collections": "a*b"}}""", "shop:Collections")]
    [InlineData("""{"shop": {"Hash": "HASH", "Scopes": "read,admin", "Collections": "a"}}""", "shop:Collections", "admin")]
    [InlineData("""{"Shop": {"Hash": "HASH", "Scopes": "read"}}""", "Shop ")]
    [InlineData("""{"twice": {"Hash": "HASH", "Scopes": "read"}}""", "twice", "Access:Keys")]
    public void A_keys_file_error_names_the_file_and_the_invalid_entry(string text, params string[] places)
    {
        var content = Encoding.UTF8.GetBytes(text.Replace("HASH", Keys.Hash("x"), StringComparison.Ordinal));
        var thrown = Assert.Throws<StartupException>(() => KeysFile.Parse("keys.json", content, new Dictionary<string, KeyOptions> { ["twice"] = new() }));
        Assert.True(thrown.Message.ContainsAll(["keys.json", .. places]), thrown.Message);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_clients")]
    private static extern ref int ClientsOf(ChangeTail tail);

    private void Mount(string version, string content)
    {
        System.IO.File.WriteAllText(Path.Combine(Folder, version), content);
        var link = Path.Combine(Folder, "link");
        SymbolicLinks.CreateToFile(link, version);
        System.IO.File.Move(link, Path.Combine(Folder, "current"), overwrite: true);
    }

    private Task Answers(int status, (string, string) key) => Eventually.Holds(async () => (await _node.Get("/v1", key)).Status == status);
}
