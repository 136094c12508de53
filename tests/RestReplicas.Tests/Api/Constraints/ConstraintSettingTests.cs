using RestReplicas.Tests.Api.Access;
using RestReplicas.Tests.Api.History;
using static RestReplicas.Tests.Api.Constraints.ConstraintRequests;

namespace RestReplicas.Tests.Api.Constraints;

[Tier(Tier.Full)]
public sealed class ConstraintSettingTests : FolderTest
{
    [Fact]
    public async Task An_API_key_can_read_or_change_schemas_and_see_ids_in_uniqueness_conflicts_only_as_its_permissions_allow()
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

        (await node.DefineIndex("c", UniqueN, writer)).Is(201);
        (await node.PutN("c", "secret", 1, writer)).Is(201);
        (await node.PutN("c", "b", 1, all)).IsUniqueConflictWith("secret");
        (await node.Post("/v1/_batch", BatchOf(PutOf("d", "secret", N(1)), PutOf("d", "b", N(1))), writer)).Is(200);
        (await node.DefineIndex("d", UniqueN, all)).IsFailedUniqueIndex("""["b","secret"]""");
        TestResponse[] hidden =
        [
            (await node.PutN("c", "b", 1, writer, ("Idempotency-Key", "k"))).IsUniqueConflictWith(null),
            (await node.PutN("c", "b", 1, writer, ("Idempotency-Key", "k"))).IsUniqueConflictWith(null),
            (await node.Post("/v1/_batch", BatchOf(PutOf("c", "b", N(1))), writer)).IsUniqueConflictWith(null),
            (await node.DefineIndex("d", UniqueN, writer)).IsFailedUniqueIndex(null),
        ];
        Assert.All(hidden, answer => Assert.DoesNotContain("secret", answer.Text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_refusal_of_a_unique_index_names_stored_fields_only_to_a_key_that_can_read()
    {
        const string Misspelt = """{"path":"Diagnosis","unique":true}""";
        await using var node = await WebNode.StartAlone(Folder, [.. Keys.Setting("all", "read,write"), .. Keys.Setting("writer", "write")]);
        (await node.Put("/v1/c/a", """{"diagnosis":1}""", Keys.Header("all"))).Is(201);

        (await node.DefineIndex("c", Misspelt, Keys.Header("all"))).Is(400).AssertDetailContains("They have 'diagnosis'");
        (await node.DefineIndex("c", Misspelt, Keys.Header("writer"))).Is(201);
    }

    [Fact]
    public async Task The_unique_value_of_an_expired_document_can_be_reused()
    {
        await using var cluster = await HistoryRequests.StartCluster(1);
        var node = await cluster.Leader();
        var version = (await node.DefineIndex("c")).Is(201).Field("version")!;
        (await node.PutN("c", "a?expires=1h", 1)).Is(201);
        (await node.PutN("c", "unused?expires=1h", 2)).Is(201);
        (await node.PutN("c", "b", 1)).IsUniqueConflictWith("a");

        await cluster.AdvanceClocks(TimeSpan.FromHours(2));

        (await node.PutN("c", "b", 1)).Is(201);
        await Eventually.Holds(() => node.CountUniqueEntries(version) == 1);
        (await node.PutN("c", "a", 1)).IsUniqueConflictWith("b");
    }

    [Fact]
    public async Task A_schema_with_emoji_modifiers_is_enforced()
    {
        const string Schema = """{"properties":{"mood":{"pattern":"^\\p{Emoji_Modifier_Base}\\p{Emoji_Modifier}?$"}}}""";
        await using var node = await WebNode.StartAlone(Folder);

        (await node.Put("/v1/c/_schema", Schema)).Is(201);
        (await node.Put("/v1/c/a", """{"mood":"👍🏽"}""")).Is(201);
        (await node.Put("/v1/c/b", """{"mood":"ok"}""")).IsProblem(422, "schema-violation");
    }
}
