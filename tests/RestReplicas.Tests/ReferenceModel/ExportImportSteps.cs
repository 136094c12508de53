namespace RestReplicas.Tests.ReferenceModel;

/// <summary>Copies collections to another cluster with the commands of <c>move-collection.sh</c>: first all documents, later what has changed since.</summary>
internal sealed class ExportImportSteps(World world) : IAsyncDisposable
{
    /// <summary>The position of each collection's last export.</summary>
    private readonly Dictionary<string, string> _copied = [];
    private WebCluster? _other;

    public async Task Do(MoveStep step)
    {
        if (world.Model.HasRule(step.Collection) || world.Model.UniqueIndexes.Keys.Any(index => index.Collection == step.Collection))
        {
            return; // a copy that gets the rules may refuse documents that were stored before them
        }

        _other ??= await WebCluster.Start(1);
        var isFirst = _other["n1"].Reader.Collections().Collections is [];
        var (target, file) = (_other["n1"], Path.Combine(_other.Folder, "moved.ndjson"));
        target.Clock.MillisecondsAhead = (long)(world.Nodes.Now - DateTimeOffset.UtcNow).TotalMilliseconds;
        string[] since = _copied.Remove(step.Collection, out var last) && world.Model.SentSince(last) < WorldNodes.LogBytes ? ["--since", last] : [];
        if (since is [])
        {
            if (!world.Model.In(step.Collection).Any())
            {
                return; // export refuses a collection that is not there
            }

            (await target.Send("DELETE", $"/v1/{step.Collection}?all=true")).Is(200);
        }

        var said = await Run(["export", "--from", world.Nodes.Url, "--collection", step.Collection, "--output", file, .. since]);
        _copied[step.Collection] = said.Split("position ")[1].Split(' ')[0].TrimEnd('.');
        if (new FileInfo(file).Length > 0)
        {
            await Run(["import", file, "--to", target.Url, "--collection", step.Collection, "--replace"]);
        }

        if (isFirst) // all of the other cluster, which has only this collection
        {
            await Run(["export", "--from", target.Url, "--output", file]);
            Assert.Equal([step.Collection], File.ReadLines(file).Select(line => JsonElement.Parse(line).GetProperty("collection").GetString()).Distinct());
        }

        (await target.Post("/v1/clock", "{}")).Is(201); // what has expired is hidden with the next write
        var copy = (await target.Get($"/v1/{step.Collection}?limit=1000")).Is(200).Json.GetProperty("items").EnumerateArray().ToList();
        var expected = world.Model.In(step.Collection).ToList();
        Assert.Equal(expected.Select(item => $"{item.Id} {item.Stored.Document.Text}"), copy.Select(item => $"{item.GetProperty("id")} {item.GetProperty("document").GetRawText()}"));
        foreach (var (item, (_, stored)) in copy.Zip(expected))
        {
            world.Nodes.AssertTime(stored.Expiry, item.TryGetProperty("expiresAt", out var expires) ? expires.GetString() : null);
        }
    }

    /// <summary>After a restore, the positions of earlier exports may be lost.</summary>
    public void Forget() => _copied.Clear();

    /// <returns>The command's last line.</returns>
    private static async Task<string> Run(string[] arguments)
    {
        await using var command = new ChildProcess(Programs.DotNet, [Programs.Local, .. arguments]);
        Assert.True(await command.WaitForExit() == 0, string.Join('\n', command.Output));
        return command.Output[^1];
    }

    public ValueTask DisposeAsync() => _other?.DisposeAsync() ?? ValueTask.CompletedTask;
}
