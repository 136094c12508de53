using RestReplicas.Documents.Patches;
using RestReplicas.Model.Json;
using RestReplicas.Model.Values;

namespace RestReplicas.Tests.Documents.Patches;

/// <summary>What generated updates do not show: bytes, times, messages and limits.</summary>
public sealed class UpdateOperatorTests
{
    [Theory]
    [InlineData("""{"\u0061":[ 1.50 ],"n":0.1}""", """{"$inc":{"n":0.2}}""", """{"\u0061":[ 1.50 ],"n":0.3}""")]
    [InlineData("""{ "a": [ 1.0 ] }""", """{"$addToSet":{"a":1},"$unset":{"b.c":1},"$set":{}}""", """{ "a": [ 1.0 ] }""")]
    [InlineData("{}", """{"$set":{"\\$type":1e0,"a\\.b.\\$":2}}""", """{"$type":1e0,"a.b":{"$":2}}""")]
    [InlineData("""{"a":["2026-01-01T10:00:00Z"]}""", """{"$pull":{"a":"2026-01-01T11:00:00+01:00"}}""", """{"a":[]}""")]
    [InlineData("""{"a":["2026-01-01T10:00:00Z"]}""", """{"$addToSet":{"a":"2026-01-01T11:00:00+01:00"}}""", null)]
    [InlineData("""{"a":"2026-01-01T10:00:00Z"}""", """{"$max":{"a":"2026-01-01T10:30:00+01:00"}}""", null)]
    [InlineData("""{"a":[9007199254740993]}""", """{"$pull":{"a":9007199254740992}}""", null)]
    [InlineData("""{"a":[]}""", """{"$unset":{"a.999999999":1}}""", null)]
    public void An_update_keeps_other_bytes_and_compares_as_filters_do(string document, string update, string? changed) =>
        Assert.Equal(changed ?? document, Updated.Try(document, update).Result);

    [Fact]
    public void The_matched_element_is_found_by_its_instant() => Assert.Equal(
        """{"a":[1,2]}""",
        Updated.Try("""{"a":[1,"2026-01-01T10:00:00Z"]}""", """{"$set":{"a.$":2}}""", """{"a":"2026-01-01T11:00:00+01:00"}""").Result);

    [Theory]
    [InlineData("{}", "", "an object of operators")]
    [InlineData("[1]", "", "an object of operators")]
    [InlineData("1", "", "an object of operators")]
    [InlineData("""{"a":1}""", "/a", "inside an operator")]
    [InlineData("""{"$bit":{"a":2}}""", "/$bit", "$bit is not supported")]
    [InlineData("""{"$set":1}""", "/$set", "object of paths")]
    [InlineData("""{"$set":{"":1}}""", "/$set/", "separated by dots")]
    [InlineData("""{"$set":{".id":1}}""", "/$set/.id", "cannot change .id")]
    [InlineData("""{"$set":{"a.$[x]":1}}""", "/$set/a.$[x]", "needs 'arrayFilters'")]
    [InlineData("""{"$set":{"a[].b":1}}""", "/$set/a[].b", "lines.$[].count")]
    [InlineData("""{"$set":{"a":1},"$inc":{"a.b":1}}""", "/$inc/a.b", "conflicts with $set of 'a'")]
    [InlineData("""{"$inc":{"a":1e999}}""", "/$inc/a", "digits")]
    [InlineData("""{"$rename":{"a":1}}""", "/$rename/a", "as a string")]
    [InlineData("""{"$push":{"a":{"$each":[],"$sort":1}}}""", "/$push/a/$sort", "$sort is not supported")]
    [InlineData("""{"$push":{"a":{"$slice":1}}}""", "/$push/a", "$each")]
    [InlineData("""{"$pull":{"a":{"$near":1}}}""", "/$pull/a/$near", "$near is not supported")]
    [InlineData("""{"$pull":{"a":{".id":"x"}}}""", "/$pull/a/.id", "begin at the element")]
    public void A_mistake_is_refused_with_its_place(string update, string path, string advice)
    {
        var fault = Updated.Read(update).Fault!;
        Assert.Equal(path, fault.Path);
        Assert.Contains(advice, fault.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"b":1}""")]
    [InlineData("""{"a.x":1,"a.y":2}""")]
    [InlineData("""{"a":{"$ne":1}}""")]
    [InlineData("""{"a":{"$size":1}}""")]
    [InlineData("""{"a.0":1}""")]
    [InlineData("""{"$or":[{"a":1},{"b":1}]}""")]
    public void The_matched_element_needs_one_condition_that_an_element_meets(string where) =>
        Assert.Contains("exactly one condition", Updated.Read("""{"$set":{"a.$":1}}""", where).Fault!.Detail, StringComparison.Ordinal);

    [Theory]
    [InlineData(1001, "1", "MaxPatchOperations")]
    [InlineData(501, """{"$gt":1,"$lt":2}""", "1000 conditions")]
    public void All_paths_share_the_limits(int paths, string condition, string limit)
    {
        var pulled = string.Join(',', Enumerable.Range(0, paths).Select(i => $"\"a{i}\":{condition}"));
        Assert.Contains(limit, Updated.Read($$"""{"$pull":{ {{pulled}} } }""").Fault!.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"$set":{"a.$[].100000":1}}""")]
    [InlineData("""{"$push":{"a.$[]":{"$each":[MANY]}}}""")]
    [InlineData("""{"$addToSet":{"a.$[]":[MANY]}}""")]
    [InlineData("""{"$pull":{"a":{"$all":[MANY]}}}""")]
    public void Work_that_multiplies_ends_at_the_budget(string update)
    {
        var document = Patched.Bytes($$"""{"a":[{{string.Join(',', Enumerable.Repeat("[1]", 1000))}}]}""");
        var many = string.Join(',', Enumerable.Repeat(1, 900));
        var costly = Updated.Read(update.Replace("MANY", many, StringComparison.Ordinal)).Update!;
        Assert.Throws<WorkBudgetException>(() => costly.Apply(document, Patched.Limits, Collations.Newest, WorkBudget.OfBytes(1 << 20)));
    }

    [Theory]
    [InlineData("""{"$push":{"n":1}}""", PatchErrorKind.TestFailed, "not an array: $push n")]
    [InlineData("""{"$set":{"a.$":1}}""", PatchErrorKind.TestFailed, "no matching element: $set a.$")]
    [InlineData("""{"$rename":{"n":"a.0"}}""", PatchErrorKind.TestFailed, "inside an array: $rename a.0")]
    [InlineData("""{"$set":{"n.x y":1}}""", PatchErrorKind.NotAContainer, "$set n.x y")]
    [InlineData("""{"$set":{"a.2147483647":1}}""", PatchErrorKind.TooLarge, "$set a.2147483647")]
    public void An_error_is_stored_in_a_format_that_earlier_releases_read(string update, PatchErrorKind storedKind, string storedTarget)
    {
        var outcome = new Outcome.PatchFailed(0, new(new(1), 2), Updated.Try("""{"a":[],"n":1}""", update, """{"a":1}""").Fault!);
        var stored = OutcomeCodec.Encode(outcome);
        Assert.Equal(OutcomeCodec.Encode(outcome with { Error = new(storedKind, 0, storedTarget) }).ToArray(), stored.ToArray());
        Assert.Equal(outcome, OutcomeCodec.Decode(stored));
    }

    [Theory]
    [InlineData("""{".id":"a","b.c":1.50,"d":{"$gt":1}}""", """{"b":{"c":1.50}}""", false)]
    [InlineData("""{"$and":[{"name":{"$ieq":"Ann"}}]}""", """{"name":"Ann"}""", true)]
    [InlineData("""{"a":{"$in":[1,1.0]},"b":{"$in":[1,2]}}""", """{"a":1}""", false)]
    [InlineData("""{".id":{"$ieq":"a"}}""", "{}", false)]
    public void A_seed_has_the_equalities_of_fields(string where, string document, bool ignoresCase)
    {
        var seed = UpsertSeed.Read(Patched.Bytes(where), "", Patched.Limits).Seed!;
        Assert.Equal((document, ignoresCase), (Encoding.UTF8.GetString(seed.Document.Span), seed.IgnoresCase));
    }

    [Theory]
    [InlineData("""{"a":{"b":1}}""", true)]
    [InlineData("""{"a":{"c":1,"b":null}}""", false)]
    [InlineData("""[{"op":"add","path":"/a/-","value":{"b":1}}]""", true)]
    [InlineData("""[{"op":"add","path":"/a/c","value":1},{"op":"remove","path":"/a/b"}]""", false)]
    [InlineData("""{"$set":{"a.b.c":1}}""", true)]
    [InlineData("""{"$set":{"a":{"b":null}}}""", true)]
    [InlineData("""{"$set":{"a":{"c":1}}}""", false)]
    [InlineData("""{"$inc":{"a.$[].b":1}}""", true)]
    [InlineData("""{"$push":{"a":{"b":1}}}""", true)]
    [InlineData("""{"$rename":{"c":"a.b"}}""", true)]
    [InlineData("""{"$rename":{"a.b":"a.c"}}""", false)]
    [InlineData("""{"$setOnInsert":{"a.b":1}}""", false)]
    public void A_patch_sets_only_whole_paths(string patch, bool sets) =>
        Assert.Equal(sets, (Updated.Read(patch).Update ?? Patched.Read(patch)).Sets(["a", "b"]));
}
