namespace RestReplicas.Tests.Api.History;

/// <summary>What tests of the past ask of a node again and again.</summary>
internal static class HistoryRequests
{
    /// <summary>A read of a moment that the log has not reached waits for an entry, so it needs as much time as a write.</summary>
    public static readonly (string Key, string Value) LongReadTimeout = ("Reads:TimeLimit", "00:00:50");

    public static Task<WebCluster> StartCluster(int voters, params (string Key, string Value)[] settings) =>
        WebCluster.Start(voters, [WebNode.KeepsLeading, LongReadTimeout, .. settings]);

    /// <summary>Moves the clocks of all nodes, and writes until the log has the new time.</summary>
    public static async Task AdvanceClocks(this WebCluster cluster, TimeSpan time, params (string Name, string Value)[] headers)
    {
        foreach (var node in cluster.Nodes)
        {
            node.Clock.MillisecondsAhead += (long)time.TotalMilliseconds;
        }

        var leader = await cluster.Leader();
        var now = leader.Node.Now.Wall;
        await Eventually.Holds(async () => (await leader.Put("/v1/clock/tick", "{}", headers)).Status < 300 && leader.Reader.Time >= now);
    }

    public static Task<TestResponse> Undo(
        this WebNode node, string collection, TestResponse change, params (string Name, string Value)[] headers) =>
        node.Send("POST", $"/v1/{collection}/_restore?.at={change["Replica-At"]}&.until={change["Replica-Until"]}", headers);

    public static Task<TestResponse> UndoRequest(this WebNode node, string collection, TestResponse change, string more = "") =>
        node.Send("POST", $"/v1/{collection}/_restore?.request={change.IsFinishedChange()["Replica-Request"]}{more}");

    /// <summary>Returns a member of each item of a page, separated by commas; a dash where it is missing.</summary>
    public static string JoinItemField(this TestResponse page, string member) => string.Join(
        ',',
        page.Is(200).Json.GetProperty("items").EnumerateArray()
            .Select(item => item.TryGetProperty(member, out var value) ? value.ToString() : "-"));

    /// <summary>Writes documents with the ids from d0000 on, in batches.</summary>
    public static async Task Fill(this WebNode node, string collection, int count, string json = "{}")
    {
        foreach (var numbers in Enumerable.Range(0, count).Chunk(100))
        {
            var operations = numbers.Select(i => $$"""{"op":"put","collection":"{{collection}}","id":"d{{i:D4}}","document":{{json}}}""");
            (await node.Post("/v1/_batch", $$"""{"operations":[{{string.Join(',', operations)}}]}""")).Is(200);
        }
    }
}
