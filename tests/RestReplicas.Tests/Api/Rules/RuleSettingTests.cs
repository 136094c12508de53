using RestReplicas.Tests.Api.Access;
using RestReplicas.Tests.Api.Past;
using static RestReplicas.Tests.Api.Rules.RuleRequests;

namespace RestReplicas.Tests.Api.Rules;

/// <summary>Rules on nodes with keys, with a clock that is moved, and at an earlier level.</summary>
public sealed class RuleSettingTests : FolderTest
{
    [Fact]
    public async Task Constraints_require_read_or_write_scope_and_conflicts_hide_other_ids_from_write_only_keys()
    {
        var (all, reader, writer) = (Keys.Header("all"), Keys.Header("reader"), Keys.Header("writer"));
        await using var node = await WebNode.StartAlone(
            Folder, [.. Keys.Setting("all", "read,write", "c,d"), .. Keys.Setting("reader", "read"), .. Keys.Setting("writer", "write")]);
        (await node.Put("/v1/c/_schema", "{}", reader)).IsProblem(403, "key-refused");
        (await node.Put("/v1/other/_schema", "{}", all)).IsProblem(403, "key-refused");
        (await node.Put("/v1/c/_schema", "{}", writer)).Is(201);
        (await node.Get("/v1/c/_schema", writer)).IsProblem(403, "key-refused");
        (await node.Get("/v1/c/_schema", reader)).Is(200);
        (await node.Delete("/v1/c/_schema", reader)).IsProblem(403, "key-refused");

        (await node.Define("c", UniqueN, writer)).Is(201);
        (await node.PutN("c", "secret", 1, writer)).Is(201);
        (await node.PutN("c", "b", 1, all)).IsHeldBy("secret");
        (await node.Post("/v1/_batch", BatchOf(PutOf("d", "secret", N(1)), PutOf("d", "b", N(1))), writer)).Is(200);
        (await node.Define("d", UniqueN, all)).HasFailed("""["b","secret"]""");
        Answer[] hidden =
        [
            (await node.PutN("c", "b", 1, writer, ("Idempotency-Key", "k"))).IsHeldBy(null),
            (await node.PutN("c", "b", 1, writer, ("Idempotency-Key", "k"))).IsHeldBy(null),
            (await node.Post("/v1/_batch", BatchOf(PutOf("c", "b", N(1))), writer)).IsHeldBy(null),
            (await node.Define("d", UniqueN, writer)).HasFailed(null),
        ];
        Assert.All(hidden, answer => Assert.DoesNotContain("secret", answer.Text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_unique_value_of_an_expired_document_can_be_reused()
    {
        await using var cluster = await PastRequests.StartExact(1);
        var node = await cluster.Leader();
        var version = (await node.Define("c")).Is(201).Member("version")!;
        (await node.PutN("c", "a?expires=1h", 1)).Is(201);
        (await node.PutN("c", "unused?expires=1h", 2)).Is(201);
        (await node.PutN("c", "b", 1)).IsHeldBy("a");

        await cluster.Pass(TimeSpan.FromHours(2));

        (await node.PutN("c", "b", 1)).Is(201);
        await Eventually.Holds(() => node.CountClaims(version) == 1);
        (await node.PutN("c", "a", 1)).IsHeldBy("b");
    }

    [Fact]
    public async Task Below_level_5_a_constraint_change_gets_409_with_advice_to_raise_the_level()
    {
        await using var node = await WebNode.StartAlone(Folder, WebNode.StaysAtLevel4);
        (await node.PutN("c", "a", 1)).Is(201);

        Answer[] refusals = [await node.Define("c"), await node.Put("/v1/c/_schema", "{}"), await node.Delete("/v1/c/_schema")];

        Assert.All(refusals, refusal => refusal.IsProblem(409, "refused").Names("POST /cluster/level", "5"));
        (await node.Get("/v1/c/_schema")).IsProblem(404, "not-found");
        Assert.Equal("[]", (await node.Get("/v1/c/_indexes")).Member("indexes"));
        Assert.Equal("a", (await node.ReadWhole("/v1/c?.valid=true")).Each("id"));
    }
}
