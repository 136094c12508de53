using RestReplicas.Tests.Api.History;
using RestReplicas.Tests.Api.Queries;

namespace RestReplicas.Tests.Api.BulkChanges;

/// <summary>A condition that holds only because no stored value is of its kind needs <c>all</c>.</summary>
public sealed class GuardRuleTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>, IAsyncLifetime
{
    private const string Order = """
        {"n":1,"owner":"64b1","zip":"12345","paid":true,"at":"2026-11-01T00:00:00Z","day":"1/12/2027","gone":null,"none":[],
         "sizes":[1],"times":["2026-11-01 10:00"],"lines":[{"n":1}],"payment":{"status":"paid"}}
        """;

    private readonly string _c = $"orders{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    public async ValueTask InitializeAsync()
    {
        await Node.Fill(_c, 2, Order);
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Theory]
    [InlineData("""{"owner":{"$ne":{"$oid":"64b1"}}}""", "'owner' is about an object", "'d0000' has a string.")]
    [InlineData("""{"n":{"$nin":["1"]}}""", "about a string,", "has a number")]
    [InlineData("""{"at":{"$lt":"yesterday"}}""", "a string that is not a time", "Write a time as")]
    [InlineData("""{"at":{"$lt":"Invalid Date"}}""", "has a time")]
    [InlineData("""{"n":{"$nin":["1",null]}}""", "has a number")]
    [InlineData("""{"at":{"$lt":"30"}}""", "has a time")]
    [InlineData("""{"n":1,"at":{"$lt":"2026-38-04"}}""", "has a time")]
    [InlineData("""{"n":{"$exists":true,"$ne":"1"}}""", "has a number")]
    [InlineData("""{"owner":"64b1","paid":{"$ne":"true"}}""", "has a Boolean", "without quotes")]
    [InlineData("""{"owner":"64b1","paid":{"$ne":1}}""", "has a Boolean", "true or false")]
    [InlineData("""{"owner":"64b1","paid":{"$nin":["never","tRUE"]}}""", "has a Boolean")]
    [InlineData("""{"owner":"64b1","n":{"$nin":["1"]}}""", "has a number")]
    [InlineData("""{"owner":"64b1","n":{"$ne":"-1E3"}}""", "has a number")]
    [InlineData("""{"n":1,"stauts":{"$ne":"paid"}}""", "has a field 'stauts'")]
    [InlineData("""{"at":{"$not":{"$gte":1700000000}}}""", "about a number")]
    [InlineData("""{"day":{"$lte":"2026-12"}}""", "about a time")]
    [InlineData("""{"$nor":[{"paid":"true"},{"n":2}]}""", "has a Boolean")]
    [InlineData("""{"payment":{"$ne":"paid"}}""", "has an object")]
    [InlineData("""{"n":{"$not":{"$regex":"^1"}}}""", "has a number")]
    [InlineData("""{"sizes":{"$ne":"1"}}""", "has a number")]
    [InlineData("""{"lines":{"$elemMatch":{"n":{"$ne":"1"}}}}""", "'lines.n'")]
    [InlineData("""{"times":{"$elemMatch":{"$lt":"undefined"}}}""", "has a time")]
    [InlineData("""{"$or":[{".id":"d0000"},{"deletedAt":null}]}""", "has a field 'deletedAt'")]
    [InlineData("""{".id":{"$prefix":"d"},"deletedAt":null}""", "has a field 'deletedAt'")]
    public async Task A_condition_of_another_kind_needs_all_on_every_route(string where, params string[] facts)
    {
        IsRefused(await Send("_patch", where, ""","patch":{"x":1}"""), facts);
        IsRefused(await Send("_delete", where), facts);
        var deletion = (await Send("_delete", where, ""","all":true""")).Is(200);

        var at = $",\"at\":\"{deletion["Replica-At"]}\"";
        IsRefused(await Send("_restore", where, at), facts);
        IsRefused(await Send("_restore", where, $"{at},\"preview\":true"), facts);
        Assert.Equal("2", (await Send("_restore", where, $"{at},\"all\":true")).Is(200).Field("restored"));
    }

    [Theory]
    [InlineData("""{"at":{"$lt":"2026-12"}}""")]
    [InlineData("""{"at":{"$gt":"2026","$lte":"2026-11-01 10"}}""")]
    [InlineData("""{"zip":{"$lt":"2026"}}""")]
    [InlineData("""{"at":{"$gt":"2026-02-31","$lt":"2026-13"}}""")]
    [InlineData("""{"owner":"64b1","at":{"$ne":"never"}}""")]
    [InlineData("""{"owner":"64b1","n":{"$nin":["system",{}]}}""")]
    [InlineData("""{"owner":"64b1","zip":{"$ne":"1"},"n":{"$ne":"true"}}""")]
    [InlineData("""{"at":{"$ne":""}}""")]
    [InlineData("""{"n":{"$nin":[null,""]}}""")]
    [InlineData("""{"n":{"$nin":[2,"2",{}]}}""")]
    [InlineData("""{"gone":{"$ne":5},"none":{"$ne":"a"}}""")]
    [InlineData("""{"sizes":{"$ne":[]},"lines.n":{"$ne":2}}""")]
    [InlineData("""{"$or":[{"n":1},{"n":"1"},{"at":{"$gt":"never"}}]}""")]
    [InlineData("""{".id":{"$in":["d0000","d0001"]},"deletedAt":null,"n":{"$ne":"1"}}""")]
    public async Task A_condition_that_fits_or_names_ids_needs_no_confirmation(string where) =>
        Assert.Equal("2", (await Send("_delete", where)).Is(200).Field("deleted"));

    [Fact]
    public async Task One_id_is_changed_by_a_field_that_no_document_has_yet()
    {
        Assert.Equal("1", (await Send("_delete", """{".id":"d0000","deletedAt":null}""")).Is(200).Field("deleted"));
        Assert.Equal("1", (await Node.Send("DELETE", $"/v1/{_c}?.id=d0001&deletedAt[exists]=false")).Is(200).Field("deleted"));
    }

    [Fact]
    public async Task A_marker_is_excluded_in_a_URL_too_but_a_capital_Boolean_gets_its_spelling_as_advice()
    {
        var refused = await Node.Send("DELETE", $"/v1/{_c}?n=1&paid[ne]=True");
        IsRefused(refused, "in small letters");
        Assert.DoesNotContain("all=true", refused.Text, StringComparison.Ordinal);
        Assert.Equal("2", (await Node.Send("DELETE", $"/v1/{_c}?n=1&at[ne]=never")).Is(200).Field("deleted"));
    }

    [Theory]
    [InlineData("paid[ne]=1")]
    [InlineData("owner=64b1&paid[ne]=1")]
    [InlineData("owner=64b1&paid[ne]=0")]
    [InlineData("owner=64b1&paid[nin]=1,never")]
    public async Task One_and_zero_do_not_exclude_Booleans(string filter)
    {
        var refused = await Node.Send("DELETE", $"/v1/{_c}?{filter}");

        IsRefused(refused, "has a Boolean", "true or false");
        Assert.DoesNotContain("all=true", refused.Text, StringComparison.Ordinal);
        Assert.Equal("2", (await Node.Send("DELETE", $"/v1/{_c}?owner=64b1&n[ne]=0&zip[ne]=1")).Is(200).Field("deleted"));
    }

    [Theory]
    [InlineData("""{"n":{"$ne":"2.0"}}""", """ "patch":{"n":"2.0"} """)]
    [InlineData("""{"owner":"64b1","n":{"$ne":"2.0"}}""", """ "patch":{"n":"2.0"} """)]
    [InlineData("""{"owner":"64b1","n":{"$nin":["2.0",7]}}""", """ "update":{"$set":{"n":"2.0"}} """)]
    [InlineData("""{"owner":"64b1","paid":{"$ne":1}}""", """ "patch":[{"op":"replace","path":"/paid","value":1}] """)]
    [InlineData("""{"n":{"$nin":[3,"3",{}]}}""", """ "patch":{"n":3} """)]
    [InlineData("""{"owner":"64b1","paid":{"$nin":[false,0]}}""", """ "patch":{"paid":false} """)]
    [InlineData("""{"owner":"64b1","n":{"$nin":["2.0","legacy",null]}}""", """ "patch":{"n":"2.0"} """)]
    [InlineData("""{"n":{"$ne":{"major":2}}}""", """ "patch":{"n":{"major":2}} """)]
    public async Task A_migration_may_exclude_the_value_that_it_stores(string where, string change)
    {
        Assert.Equal("2", (await Send("_patch", where, $",{change}")).Is(200).Field("patched"));
        Assert.Equal("0", (await Send("_patch", where, $",{change}")).Is(200).Field("patched"));
    }

    [Fact]
    public async Task A_migration_is_accepted_although_it_does_not_fit_the_first_match()
    {
        (await Node.Put($"/v1/{_c}/a", """{"n":1,"runs":"none"}""")).Is(201);

        var migration = await Send("_patch", """{"n":{"$ne":"2.0"}}""", ""","update":{"$set":{"n":"2.0"},"$inc":{"runs":1}}""");

        migration.IsIncomplete();
        Assert.Equal(("2", "1"), (migration.Field("patched"), migration.Field("unfit")));
    }

    [Theory]
    [InlineData("owner[nin]={64b1,b,c}")]
    [InlineData("owner[nin]=['a', '64b1']")]
    [InlineData("owner[ne]=(64b1,b)")]
    public async Task A_list_in_brackets_that_fails_to_exclude_a_document_needs_all(string filter)
    {
        IsRefused(await Node.Send("DELETE", $"/v1/{_c}?{filter}"), "for the document 'd00", "owner[nin]=", "all=true");

        Assert.Equal("2", (await Node.Merge($"/v1/{_c}?owner[nin]=(a,b)", """{"x":1}""")).Is(200).Field("patched"));
        Assert.Equal("2", (await Node.Send("DELETE", $"/v1/{_c}?{filter}&all=true")).Is(200).Field("deleted"));
    }

    [Theory]
    [InlineData("ne", "[deleted]", "deleted")]
    [InlineData("nin", "[deleted]", "deleted")]
    [InlineData("ne", "[1,5]", "5")]
    public async Task Brackets_belong_to_an_excluded_value_that_a_document_has(string relation, string value, string inner)
    {
        var target = $"/v1/{_c}?shop=a&author[{relation}]={value}";
        (await Node.Put($"/v1/{_c}/other", $$"""{"shop":"a","author":"{{inner}}"}""")).Is(201);
        IsRefused(await Node.Send("DELETE", target), "for the document 'other'");

        (await Node.Put($"/v1/{_c}/kept", $$"""{"shop":"a","author":"{{value}}"}""")).Is(201);

        Assert.Equal("1", (await Node.Send("DELETE", target)).Is(200).Field("deleted"));
        Assert.Equal("kept", (await Node.Get($"/v1/{_c}?shop=a")).JoinItemField("id"));
    }

    [Theory]
    [InlineData("""{"owner":"64b1","n":{"$ne":"1"}}""")]
    [InlineData("""{"owner":"64b1","n":{"$nin":["2.0","1"]}}""")]
    [InlineData("""{"owner":"64b1","sizes":{"$ne":"2.0"}}""")]
    public async Task The_stored_value_excuses_no_other_value_and_no_other_field(string where) =>
        IsRefused(await Send("_patch", where, ""","patch":{"n":"2.0"}"""), "has a number");

    [Theory]
    [InlineData("?n=1", """{"where":{"paid":false}}""")]
    [InlineData("?all=true", """{"reason":{"a":1},"filters":"paid=false"}""")]
    [InlineData("/d0000", """{"where":{"paid":false}}""")]
    public async Task A_DELETE_refuses_a_filter_in_its_body_and_ignores_other_bodies(string target, string body)
    {
        IsRefused(await Node.Send("DELETE", $"/v1/{_c}{target}", WebNode.Content(body)), "_delete");

        (await Node.Send("DELETE", $"/v1/{_c}/d0000", WebNode.Content("""{"where":null,"note":{"where":1}}"""))).Is(204);
        Assert.Equal("1", (await Node.Send("DELETE", $"/v1/{_c}?n=1", WebNode.Content("where", "text/plain"))).Field("deleted"));
    }

    [Theory]
    [InlineData("""{"what":"Lunch","where":"Room 4"}""")]
    [InlineData("""{"where":{},"filters":{"paid":false}}""")]
    [InlineData("""{"where":[{"room":4}],"filters":"paid=false"}""")]
    public async Task A_DELETE_of_one_id_may_have_its_document_as_the_body(string document)
    {
        (await Node.Send("DELETE", $"/v1/{_c}/d0000", WebNode.Content(document))).Is(204);

        (await Node.Get($"/v1/{_c}/d0000")).Is(404);
    }

    [Fact]
    public async Task A_stored_empty_string_does_not_hide_a_wrong_time()
    {
        (await Node.Put($"/v1/{_c}/a", """{"at":""}""")).Is(201);

        IsRefused(await Send("_delete", """{"at":{"$lt":"undefined"}}"""), "has a time");
    }

    [Fact]
    public async Task A_stored_null_does_not_hide_a_mistake_but_one_value_of_the_kind_is_enough()
    {
        const string Where = """{"n":{"$ne":"1"}}""";
        (await Node.Put($"/v1/{_c}/z", """{"n":null}""")).Is(201);
        IsRefused(await Send("_delete", Where), "has a number");

        (await Node.Put($"/v1/{_c}/z", """{"n":"1"}""")).Is(200);
        Assert.Equal("2", (await Send("_delete", Where)).Is(200).Field("deleted"));
    }

    [Theory]
    [InlineData("n[ne]=%221%22")]
    [InlineData("paid[ne]=2")]
    [InlineData("lines[].n[ne]=one")]
    [InlineData("at[lt]=yesterday")]
    public async Task A_condition_of_another_kind_in_a_URL_is_confirmed_there(string filter)
    {
        IsRefused(await Node.Merge($"/v1/{_c}?{filter}", """{"x":1}"""), "add all=true");
        IsRefused(await Node.Send("DELETE", $"/v1/{_c}?{filter}"), "add all=true");
        Assert.Equal("2", (await Node.Send("DELETE", $"/v1/{_c}?{filter}&all=true")).Is(200).Field("deleted"));
    }

    [Fact]
    public async Task A_patch_exempts_only_the_missing_field_that_it_sets()
    {
        const string Where = """{"payment.stauts":{"$ne":"paid"}}""";
        IsRefused(await Send("_patch", Where, ""","patch":{"payment":{"status":"cancelled"}}"""), "'payment.status'");
        IsRefused(await Send("_patch", """{"n":{"$ne":"1"}}""", ""","patch":{"n":0}"""), "has a number");
        Assert.Equal("2", (await Send("_patch", Where, ""","patch":{"payment":{"stauts":"open"}}""")).Is(200).Field("patched"));
    }

    [Theory]
    [InlineData("deletedAt", 200)]
    [InlineData("payment.note", 200)]
    [InlineData("lines.note", 200)]
    [InlineData("lines.0.part.note", 200)]
    [InlineData("needed", 200)]
    [InlineData("note", 400)]
    [InlineData("payment.deletedAt", 400)]
    public async Task A_schema_exempts_the_missing_fields_that_it_declares(string path, int status)
    {
        const string Schema = """
            {"properties":{"deletedAt":true,"payment":{"$ref":"#/$defs/part"},"lines":{"items":{"$ref":"#/$defs/part"}}},
             "anyOf":[{"required":["n"]},{"required":["needed"]}],
             "$defs":{"part":{"properties":{"note":{"type":"string"},"part":{"$ref":"#/$defs/part"}}}}}
            """;
        (await Node.Put($"/v1/{_c}/_schema", Schema)).Is(201);

        (await Send("_delete", $$$"""{"{{{path}}}":{"$ne":"x"}}""")).Is(status);
    }

    [Theory]
    [InlineData("""{"price":null}""", """{"PRICE":7}""", "'PRICE' in place of 'price'")]
    [InlineData("""{"$or":[{"price":0},{"price":{"$exists":false}}]}""", """{"Price":7}""", "'Price' in place of 'price'")]
    [InlineData("""{"payment.status":{"$ne":"paid"}}""", """{"Payment":{"status":"paid"}}""", "'Payment.status'")]
    [InlineData("""{"lines":{"$elemMatch":{"n":null}}}""", """{"lines":[{"n":1},{"N":2}]}""", "'lines.N'")]
    [InlineData("""{"price":null,"Price":null}""", """{"PRICE":7}""", "'PRICE'")]
    public async Task A_match_that_has_the_missing_field_in_another_case_needs_all(string where, string document, string fact)
    {
        (await Node.Put($"/v1/{_c}/priced", """{"price":9,"Price":9}""")).Is(201);
        (await Node.Put($"/v1/{_c}/z", document)).Is(201);

        IsRefused(await Send("_delete", where), "'z'", fact);

        (await Node.Send("DELETE", $"/v1/{_c}/z")).Is(204);
        (await Send("_delete", where)).Is(200);
    }

    [Theory]
    [InlineData("""{"PRICE":{"$exists":true},"price":null}""", """ "patch":{"price":0} """, 1)]
    [InlineData("""{"price":null}""", """ "update":{"$rename":{"PRICE":"price"}} """, 3)]
    public async Task A_spelling_that_the_request_names_is_no_mistake(string where, string change, int patched)
    {
        (await Node.Put($"/v1/{_c}/z", """{"PRICE":7}""")).Is(201);

        Assert.Equal($"{patched}", (await Send("_patch", where, $",{change}")).Is(200).Field("patched"));
    }

    [Theory]
    [InlineData(""" "patch":[{"op":"fill","path":"/credits","value":100}] """)]
    [InlineData(""" "update":{"$fill":[{"op":"fill","path":"/credits","value":100}],"$inc":{"n":1}} """)]
    public async Task A_fill_may_select_by_the_field_that_it_fills(string change) =>
        Assert.Equal("2", (await Send("_patch", """{"credits":{"$exists":false}}""", $",{change}")).Is(200).Field("patched"));

    [Theory]
    [InlineData("""{"n":1,"pinned":{"$ne":true}}""", 200)]
    [InlineData("""{"n":{"$ne":2},"$or":[{"pinned":false},{"pinned":null}]}""", 200)]
    [InlineData("""{"lines":{"$elemMatch":{"n":1,"gift":null}}}""", 200)]
    [InlineData("""{"pinned":{"$ne":true}}""", 400)]
    [InlineData("""{"$or":[{"n":5},{"pinned":null}]}""", 400)]
    [InlineData("""{"payment":{"$type":"object"},"payment.note":null}""", 400)]
    [InlineData("""{"owner":{"$type":"string"},"pinned":{"$ne":true}}""", 400)]
    [InlineData("""{"n":{"$not":{"$gte":"5"}}}""", 400)]
    [InlineData("""{"n":1,"pined":{"$ne":true}}""", 400)]
    public async Task A_declared_field_may_be_missing_everywhere_beside_a_condition_that_narrows(string where, int status) =>
        (await Send("_delete", where, ""","declared":["n","pinned","lines","payment","payment.note"]""")).Is(status);

    private static void IsRefused(TestResponse response, params string[] facts) =>
        response.IsProblem(400, "invalid-request").AssertDetailContains(facts);

    private Task<TestResponse> Send(string route, string where, string more = "") =>
        Node.PostQuery($"{_c}/{route}", $$"""{"where":{{where}}{{more}}}""");
}
