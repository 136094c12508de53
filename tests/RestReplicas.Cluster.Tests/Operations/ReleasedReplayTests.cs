using Dapper;
using Microsoft.Data.Sqlite;

namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>
/// This build and a release store the same for the same log. tests/e2e/upgrades/upgrade-newest.sh runs this with the path of the release's
/// RestReplicas.dll in RESTREPLICAS_EARLIER.
/// </summary>
public sealed class ReleasedReplayTests : ClusterTest
{
    private static string Earlier => Needs.EarlierRelease();

    /// <summary>These tables have the ids and the term that <c>recover</c> chooses at random.</summary>
    private static readonly string[] TablesOfNewCluster = ["node", "base", "log", "terms"];

    /// <summary>Each node builds its own indexes.</summary>
    private static readonly string[] TablesOfIndexBuilds = ["index_contents", "index_shapes"];

    private string Location => Path.Combine(Folder, "backups");

    [Theory, Tier(Tier.Release)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task This_build_and_the_release_replay_an_archived_log_to_the_same_digest_schema_and_rows(bool isWrittenByRelease)
    {
        Needs.EarlierRelease();
        var (first, last) = await ArchiveLog(isWrittenByRelease ? Earlier : Programs.Replica);

        await using var expected = await Recover(Earlier, "release");
        await using var actual = await Recover(Programs.Replica, "today");

        Assert.True(actual.QuerySingle<long>("SELECT idx FROM base") < first, "the backup is older than the writes");
        Assert.True(actual.QuerySingle<long>("SELECT idx FROM applied") >= last, "all writes were replayed");
        AssertSameRows("SELECT term, idx, digest FROM applied");
        AssertSameRows("SELECT type, name, tbl_name, sql FROM sqlite_schema ORDER BY name");
        var tables = expected.Query<string>("SELECT name FROM sqlite_schema WHERE type = 'table'");
        Assert.All(tables.Except([.. TablesOfNewCluster, .. TablesOfIndexBuilds]), table => AssertSameRows($"SELECT * FROM {table}"));
        AssertSameRows("SELECT number, state = 2 AS complete FROM index_contents");

        void AssertSameRows(string query) => Assert.Equal(ReadRows(expected, query), ReadRows(actual, query));
    }

    private static List<string> ReadRows(SqliteConnection connection, string query) =>
        [.. connection.Query(query).Select(row => JsonSerializer.Serialize((IDictionary<string, object>)row))];

    /// <summary>Returns the indexes of the first and the last write.</summary>
    private static async Task<(long First, long Last)> WriteVariedLog(HttpClient http)
    {
        var first = await Send("PUT", "/v1/books/edda", """{"title":"Edda \u00e9","pages":300.0,"tags":["old"]}""");
        await Send("PUT", "/v1/books/egil", """{"title":"Egil","pages":10}""");
        await CreateIndex("/v1/books/_indexes/pages", """{"path":"pages"}""");
        await CreateIndex("/v1/books/_indexes/title", """{"path":"title","unique":true}""");
        await CreateIndex("/v1/books/_indexes/tags", """{"path":"tags[]"}""");
        await Send("PUT", "/v1/books/_schema", """{"required":["title"]}""");
        Assert.Equal(HttpStatusCode.Conflict, (await http.Put("/v1/books/copy", """{"title":"Egil"}""")).Status);
        await Send("PATCH", "/v1/books/edda", """[{"op":"replace","path":"/pages","value":301}]""");
        await Send("POST", "/v1/_batch", """
            {"operations":[
              {"op":"put","collection":"books","id":"njal","document":{"title":"Njal"},"ifNoneMatch":"*"},
              {"op":"patch","collection":"books","id":"edda","update":{"$inc":{"pages":1}}},
              {"op":"delete","collection":"books","id":"egil"}]}
            """);
        await Send("POST", "/v1/books/_patch", """{"where":{"title":"Njal"},"patch":{"pages":400}}""");
        await Send("DELETE", "/v1/books/_indexes/tags");
        await Send("DELETE", "/v1/books/njal");

        await Send("PUT", "/v1/sessions/long?expires=24h", "{}");
        await SendUpdates(http);
        await Send("PUT", "/v1/tokens/short?expires=1s", "{}");
        await Send("PUT", "/v1/drafts/a", "{}");
        await Send("PUT", "/v1/drafts/b", "{}");
        await Send("DELETE", "/v1/drafts?all=true");
        await Send("PUT", "/v1/drafts/a", """{"again":true}""");

        var relayKey = $"relay:{DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()}-{Guid.NewGuid():N}";
        foreach (var key in (string[])["order-1", "order-1", relayKey])
        {
            await Send("POST", "/v1/orders", """{"item":"hat"}""", ("Idempotency-Key", key));
        }

        await Send("PUT", "/v1/guests/eve", """{"phone":1}""", ("Replica-Actor", "ann"));
        await Send("PUT", "/v1/guests/eve", "{}");
        await Send("DELETE", "/v1/guests/eve/_versions");
        await Send("POST", "/cluster/revocations", """{"name":"leaked"}""");
        await Eventually.Holds(async () => !(await Send("GET", "/v1")).Text.Contains("tokens", StringComparison.Ordinal));
        var last = await Send("PUT", "/v1/books/last", """{"title":"Last"}""");
        return (IndexOf(first), IndexOf(last));

        async Task<Reply> Send(string method, string path, string? json = null, params (string, string?)[] headers) =>
            (await http.Ask(method, path, json, headers)).Succeeded();

        async Task CreateIndex(string path, string definition)
        {
            await Send("PUT", path, definition);
            await Eventually.Holds(async () => (await http.Get(path)).Json.GetProperty("state").GetString() == "ready");
        }
    }

    private static async Task SendUpdates(HttpClient http)
    {
        string[] bodies =
        [
            """{"where":{".id":"seat"},"update":{"$set":{"n":[1,2]}},"upsert":true,"expiresOnInsert":"1h"}""",
            """{"where":{".id":"seat"},"update":{"$mul":{"n.$[x]":1.5}},"arrayFilters":[{"x":2}],"expires":"never"}""",
            """{"where":{".id":"seat"},"update":{"$set":{"n.$[x]":0,"n.$[]":0}},"arrayFilters":[{"x":1}]}""",
        ];
        var statuses = new List<int>();
        foreach (var body in bodies)
        {
            statuses.Add((int)(await http.Ask("POST", "/v1/sessions/_update", body, ("Idempotency-Key", $"u{statuses.Count}"))).Status);
        }

        Assert.Equal([201, 200, 409], statuses);
    }

    private static long IndexOf(Reply write) => long.Parse(write.Header("Replica-Position").Split('.')[1], CultureInfo.InvariantCulture);

    private static Task WaitUntilRestorable(HttpClient http)
    {
        var now = DateTimeOffset.UtcNow;
        return Eventually.Holds(async () =>
        {
            var status = (await http.Get("/cluster")).Succeeded().Text;
            var until = status.Split("\"restorableUntil\":\"") is [_, var rest, ..] ? rest.Split('"')[0] : null;
            return until is not null && DateTimeOffset.Parse(until, CultureInfo.InvariantCulture) > now;
        });
    }

    /// <summary>Lets a program make a backup, and archive a log after it. Returns the indexes of the first and the last write.</summary>
    private async Task<(long First, long Last)> ArchiveLog(string program)
    {
        var keys = ApiKeys.Settings("admin", "read,write,monitor,admin").Concat(ApiKeys.Settings("leaked", "read"));
        var cluster = PrepareCluster(new() { Replicas = 1, RedisServers = 0, Settings = keys.ToDictionary() });
        var node = cluster.Nodes[0];
        node.Settings[RestReplicas.Tests.Common.NextLevel.Variable] = null; // as users run it
        node.Program = Earlier; // so that the cluster has the release's level
        await cluster.Start();
        await node.Process.Stop();

        node.Program = program;
        node.Settings["Backups__To"] = Directory.CreateDirectory(Location).FullName;
        node.Settings["Backups__LogEvery"] = "00:00:00.2";
        await cluster.Start();
        using var http = node.Client();
        http.DefaultRequestHeaders.Add("X-Api-Key", ApiKeys.Of("admin"));
        await WaitUntilRestorable(http);
        var writes = await WriteVariedLog(http);
        await WaitUntilRestorable(http);
        await node.Process.Stop();
        return writes;
    }

    private async Task<SqliteConnection> Recover(string program, string name)
    {
        var data = Path.Combine(Folder, name);
        await Cli.Output([Programs.DotNet, program, "recover", "--from", Location, "--data", data, "--name", "n1", "--force"]);
        var file = Directory.GetFiles(data, "replica.db", SearchOption.AllDirectories).Single();
        return new SqliteConnection($"Data Source={file};Pooling=False");
    }
}
