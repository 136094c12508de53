using RestReplicas.Harness.BulkChanges;

namespace RestReplicas.Clients.Tests.BulkChanges;

internal enum BulkKind
{
    Increment,
    Deletion,
    Restore,
    Erasure,
}

/// <summary>One bulk change: its documents, another client that writes them meanwhile, and what they must be afterwards.</summary>
internal sealed class ModelledChange(TestCluster cluster, HttpClient http, BulkDocuments documents, BulkKind kind)
{
    /// <summary>The restored documents that the other writer has deleted. One that is restored twice exists again.</summary>
    private readonly HashSet<string> _deleted = [];

    /// <summary>The position that a restore over plain HTTP returns to.</summary>
    private string _at = "";

    public BulkDocuments Documents => documents;

    public BulkKind Kind => kind;

    /// <summary>The name of the deletion that the clients undo.</summary>
    public string Deletion { get; private set; } = "";

    public string Route => documents.Path + kind switch
    {
        BulkKind.Increment => "/_patch",
        BulkKind.Deletion => "/_delete",
        BulkKind.Restore => "/_restore",
        _ => "/_erase",
    };

    public string Fields => kind switch
    {
        BulkKind.Increment => BulkDocuments.Increment,
        BulkKind.Restore => $"{BulkDocuments.Where},\"at\":\"{_at}\"",
        _ => BulkDocuments.Where,
    };

    /// <summary>Deletes the documents that a restore or an erasure works on.</summary>
    public async Task Prepare()
    {
        if (kind is BulkKind.Restore or BulkKind.Erasure)
        {
            var filter = kind == BulkKind.Restore ? "all=true" : "selected=true";
            var deletion = await (await cluster.Leader()).Http.Ask("DELETE", $"{documents.Path}?{filter}&acks=all&timeout=60000");
            _at = deletion.Succeeded().Header("Replica-At");
            Deletion = deletion.Header("Replica-Request");
        }
    }

    /// <summary>Whether the node has applied the step that changes the document.</summary>
    public async Task<bool> HasPassed(ReplicaProcess node, string id) => kind switch
    {
        BulkKind.Increment => await documents.IsIncremented(node, id),
        BulkKind.Deletion => (await documents.Read(node, id)).Status == HttpStatusCode.NotFound,
        BulkKind.Restore => (await documents.Read(node, id)).IsSuccess,
        _ => !(await documents.Read(node, $"{id}/_versions")).Text.Contains("selected", StringComparison.Ordinal),
    };

    /// <summary>Writes random documents until the call has ended. Each stays a match, or stays none.</summary>
    /// <param name="spared">The ids by which the test observes the steps.</param>
    public async Task WriteBeside(Task call, Random random, params string[] spared)
    {
        string[] ids = [.. documents.Matches.Concat(documents.Others).Except(spared)];
        while (!call.IsCompleted)
        {
            var id = ids[random.Next(ids.Length)];
            if (kind != BulkKind.Restore)
            {
                await SendUntilCertain("PATCH", id, $$"""{"touched":{{random.Next()}}}""", random);
            }
            else if (await SendUntilCertain("DELETE", id, body: null, random) == HttpStatusCode.NoContent)
            {
                Assert.True(_deleted.Add(id), $"{id} was restored twice.");
            }
        }
    }

    /// <param name="isFinished">False if the outcome is unknown. A match may then be unchanged.</param>
    public async Task AssertChangedOnce(bool isFinished)
    {
        var counters = await documents.ReadCounters();
        var changed = kind switch
        {
            BulkKind.Increment => counters.Where(each => each.Value > 0).Select(each => each.Key),
            BulkKind.Deletion => documents.Matches.Concat(documents.Others).Except(counters.Keys),
            BulkKind.Restore => counters.Keys.Concat(_deleted),
            _ => await FindErased(),
        };
        Assert.DoesNotContain(counters, each => each.Value > 1 || _deleted.Contains(each.Key));
        Assert.Empty(changed.Except(documents.Matches));
        if (isFinished)
        {
            Assert.Empty(documents.Matches.Except(changed));
        }
    }

    /// <summary>Returns the matches of which no node has a version, and the first other document if it has lost its versions.</summary>
    private async Task<IEnumerable<string>> FindErased()
    {
        var leader = await cluster.Leader();
        var preview = (await leader.Http.Ask("POST", $"{Route}?timeout=60000", $$"""{{{Fields}},"preview":true}""")).Json;
        Assert.Empty(preview.GetProperty("unsearched").EnumerateArray());
        var erased = documents.Matches.Except(preview.GetProperty("ids").EnumerateArray().Select(id => id.GetString()!));
        return await HasPassed(leader, documents.Others[0]) ? erased.Append(documents.Others[0]) : erased;
    }

    private async Task<HttpStatusCode> SendUntilCertain(string method, string id, string? body, Random random)
    {
        var key = ("Idempotency-Key", $"{Guid.NewGuid()}");
        HttpStatusCode status = default;
        await Eventually.Holds(
            async () =>
            {
                try
                {
                    var node = cluster.Nodes[random.Next(cluster.Nodes.Count)];
                    status = (await http.Ask(method, $"{node.Url}{documents.Path}/{id}", body, key)).Status;
                    return status is HttpStatusCode.OK or HttpStatusCode.NoContent or HttpStatusCode.NotFound;
                }
                catch (Exception error) when (error is HttpRequestException or SocketException)
                {
                    return false;
                }
            },
            () => $"{method} {id} has an outcome: {status}");
        return status;
    }
}
