using RestReplicas.Client;
using RestReplicas.Client.Sending;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>What a real node says about authors, rules and lifetimes reaches the program.</summary>
[Collection(KeyedNodeClients.Name)]
public sealed class MetadataAndConstraintTests(KeyedNode node) : IDisposable
{
    private const string UniqueOwner = """{"path":"owner","unique":true}""";
    private const string SmallCount = """{"properties":{"count":{"maximum":5}}}""";

    private static readonly Counter One = new("one", 1);

    private readonly ReplicaStore _store = node.CreateStore();

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task The_client_returns_the_author_of_documents_and_of_versions_and_of_changes()
    {
        const string Actor = "Åsa 100% a/b+c";
        var counters = _store.Collection<Counter>("authors");
        var since = await _store.GetPositionAsync(Cancelled);

        await _store.WithActor(Actor).Collection<Counter>("authors").PutAsync("a", One, cancellationToken: Cancelled);
        var read = await counters.GetAsync("a", cancellationToken: Cancelled);
        var listed = await counters.ListAsync(cancellationToken: Cancelled).SingleAsync(Cancelled);
        await _store.WithActor("bob").CreateBatch().Delete(counters, "a").ExecuteAsync(cancellationToken: Cancelled);
        await _store.WithActor("bob").WithActor(null).Collection<Counter>("authors").PutAsync("b", One, cancellationToken: Cancelled);

        var version = await counters.VersionsAsync("a", Cancelled).SingleAsync(Cancelled);
        var changes = await counters.ChangesAsync(since, Cancelled).Take(3).ToListAsync(Cancelled);
        Assert.All([read!, listed, version], document => Assert.Equal($"shop/{Actor}", document.UpdatedBy));
        Assert.Equal("shop/bob", version.DeletedBy);
        Assert.Equal([$"shop/{Actor}", null, "shop"], changes.Select(change => change.UpdatedBy));
        Assert.Equal([null, "shop/bob", null], changes.Select(change => change.DeletedBy));
    }

    [Fact]
    public async Task Equality_of_documents_and_changes_ignores_the_author()
    {
        var counters = _store.Collection<Counter>("equality");
        var since = await _store.GetPositionAsync(Cancelled);
        var written = await counters.PutAsync("a", One, cancellationToken: Cancelled);

        var read = await counters.GetAsync("a", cancellationToken: Cancelled);
        var change = await counters.ChangesAsync(since, Cancelled).FirstAsync(Cancelled);

        var expected = new Change<Counter>("equality", "a", ChangeKind.Created, One, written.Version, change.UpdatedAt, change.Position);
        Assert.Equal(("shop", "shop"), (read!.UpdatedBy, change.UpdatedBy));
        Assert.Equal((written, written.GetHashCode()), (read, read.GetHashCode()));
        Assert.Equal((expected, expected.GetHashCode()), (change, change.GetHashCode()));
        Assert.NotEqual(written with { Value = new("two", 2) }, read);
        Assert.NotEqual(expected with { Kind = ChangeKind.Replaced }, change);
    }

    [Theory]
    [InlineData(""" "op":"put","document":{} """)]
    [InlineData(""" "op":"patch","patch":{} """)]
    [InlineData(""" "op":"delete" """)]
    public async Task A_batch_operation_with_a_null_ifMatch_is_refused_unless_its_ifNoneMatch_is_also_null(string members)
    {
        var counters = _store.Collection<Counter>("null-versions");
        var stored = await counters.PutAsync("a", One, cancellationToken: Cancelled);

        var refusal = await Refused(Send(""" "ifMatch":null """));

        Assert.Equal(("invalid-batch", "/operations/0/ifMatch"), (refusal.Problem, refusal.Details!.Path));
        Assert.Equal(stored, await counters.GetAsync("a", cancellationToken: Cancelled));
        Assert.Equal(HttpStatusCode.OK, (await Send(""" "ifMatch":null,"ifNoneMatch":null """)).Status);

        Task<Response> Send(string conditions)
        {
            var body = Encoding.UTF8.GetBytes($$"""{"operations":[{"collection":"null-versions","id":"a",{{members}},{{conditions}}}]}""");
            return _store.Send(new Request(HttpMethod.Post, "/v1/_batch") { IdempotencyKey = Names.Create(), Body = body }, Cancelled);
        }
    }

    [Fact]
    public async Task The_author_recorded_for_a_write_comes_from_the_Actor_option_unless_WithActor_overrides_it()
    {
        var options = new ReplicaStoreOptions { Nodes = $"{node.Urls[0]}", ApiKey = ApiKeys.Of("shop"), Actor = "job" };
        options.Timeout = Eventually.Limit;
        using var store = new ReplicaStore(options);

        await store.Collection<Counter>("actors").PutAsync("a", One, cancellationToken: Cancelled);
        await store.WithActor("ann").Collection<Counter>("actors").PutAsync("b", One, cancellationToken: Cancelled);

        var documents = await store.Collection<Counter>("actors").ListAsync(cancellationToken: Cancelled).ToListAsync(Cancelled);
        Assert.Equal(["shop/job", "shop/ann"], documents.Select(document => document.UpdatedBy));
        Assert.Throws<ArgumentException>(() => store.WithActor("ann\n"));
        Assert.Throws<ArgumentException>(() => store.WithActor(new string('é', 65)));
    }

    [Fact]
    public async Task A_batch_put_accepts_an_expected_version_and_a_time_to_live()
    {
        var counters = _store.Collection<Counter>("lifetimes");
        var stored = await counters.PutAsync("a", One, cancellationToken: Cancelled);
        var batch = _store.CreateBatch()
            .Put(counters, "a", One, TimeSpan.FromHours(1), stored.Version)
            .Add(counters, "b", One, TimeSpan.FromSeconds(7199.1));
        Assert.Throws<ArgumentOutOfRangeException>(() => batch.Put(counters, "c", One, TimeSpan.Zero));

        await batch.ExecuteAsync(cancellationToken: Cancelled);

        var changes = await counters.ChangesAsync(stored.Version, Cancelled).Take(2).ToListAsync(Cancelled);
        Assert.Equal([TimeSpan.FromHours(1), TimeSpan.FromHours(2)], changes.Select(change => change.ExpiresAt - change.UpdatedAt));
        var again = await Refused(batch.ExecuteAsync(cancellationToken: Cancelled));
        Assert.Equal((HttpStatusCode.PreconditionFailed, 0), (again.StatusCode, again.Operation));
    }

    [Fact]
    public async Task A_constraint_violation_exception_identifies_the_conflicting_documents_or_the_field_that_violates_the_schema()
    {
        var counters = _store.Collection<Counter>("refusals");
        await _store.CreateBatch().Put(counters, "a", One).Put(counters, "b", One).ExecuteAsync(cancellationToken: Cancelled);

        var failedIndex = await Refused(Define("refusals/_indexes/owner", UniqueOwner));
        await counters.DeleteAsync("b", cancellationToken: Cancelled);
        await Define("refusals/_indexes/owner", UniqueOwner);
        await Define("refusals/_schema", SmallCount);
        var duplicate = await Refused(counters.PutAsync("c", One, cancellationToken: Cancelled));
        var invalid = await Refused(counters.PutAsync("d", new("other", 6), cancellationToken: Cancelled));

        Assert.Equal(["a", "b"], failedIndex.Ids.Order());
        Assert.Equal(("not-unique", "owner", "a", 0), (duplicate.Problem, duplicate.Index, duplicate.Holder, duplicate.Errors.Count));
        var violation = Assert.Single(invalid.Errors);
        Assert.Equal(("#/count", true), (violation.Path, violation.Detail.ContainsAll("5")));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_restore_result_lists_the_conflicting_documents_and_the_number_of_invalid_documents()
    {
        var counters = _store.Collection<Counter>("restores");
        await Define("restores/_indexes/owner", UniqueOwner);
        await _store.CreateBatch().Put(counters, "a", One).Put(counters, "b", new("two", 6)).ExecuteAsync(cancellationToken: Cancelled);
        var before = await _store.CreateRestorePoint();
        await _store.CreateBatch().Delete(counters, "a").Delete(counters, "b").ExecuteAsync(cancellationToken: Cancelled);
        await counters.PutAsync("c", One, cancellationToken: Cancelled);
        await Define("restores/_schema", SmallCount);

        var error = await Assert.ThrowsAsync<IncompleteRestoreException>(() => counters.RestoreAsync(before, cancellationToken: Cancelled));

        var result = error.Result;
        Assert.Equal(new RestoreResult(Restored: 1, Skipped: 0) { Conflicts = 1 }, result);
        Assert.Equal(1, result.Invalid);
        Assert.Equal([new RestoreConflict("a", "owner", "c")], result.Conflicting);
    }

    private static Task<ReplicaStoreException> Refused(Task call) => Assert.ThrowsAsync<ReplicaStoreException>(() => call);

    /// <summary>Sends a definition until the stored documents are checked.</summary>
    private Task Define(string path, string json) => Eventually.Holds(async () =>
    {
        var request = new Request(HttpMethod.Put, $"/v1/{path}") { IdempotencyKey = Names.Create(), Body = Encoding.UTF8.GetBytes(json) };
        var answer = await _store.Send(request, Cancelled);
        return answer.Status != HttpStatusCode.Accepted;
    });
}
