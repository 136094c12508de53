using Microsoft.Extensions.DependencyInjection;
using RestReplicas.Model.Lists;
using RestReplicas.Model.Values;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Tests.Api.Queries;

/// <summary>A sort gives the right order, or refuses strings that differ only after the bytes that it compares.</summary>
public sealed class LongStringSortTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private static readonly string Beginning = new('я', 128);

    private readonly string _c = $"pages{Guid.NewGuid():N}";

    public static MatrixTheoryData<string, bool> Queries =>
        new(["sort=path", "sort=path&limit=1", "sort=-path&limit=1", "sort=path&.offset=2", "sort=n,path[folded]&limit=2"], [false, true]);

    private WebNode Node => fixture.Node;

    [Theory, MemberData(nameof(Queries))]
    public async Task A_page_with_one_of_two_such_strings_is_refused(string query, bool isIndexed)
    {
        await Store(isIndexed, $"{Beginning}b", $"{Beginning}b", $"{Beginning}a");

        var refusal = (await Node.GetQuery($"{_c}?{query}")).IsProblem(400, "invalid-request");

        refusal.AssertDetailContains("255 bytes", "'00002'");
    }

    [Fact]
    public async Task An_update_of_the_first_match_is_refused()
    {
        await Store(isIndexed: false, $"{Beginning}b", $"{Beginning}a");

        (await Node.PostQuery($"{_c}/_update", """{"where":{},"sort":"path","update":{"$set":{"x":1}}}""")).Is(400);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Long_strings_are_sorted_if_they_are_equal_or_differ_early(bool isIndexed)
    {
        await Store(isIndexed, $"b{Beginning}", $"a{Beginning}", $"b{Beginning}", "c", $"b{Beginning}");
        var target = $"{_c}?sort=path&limit=1";

        Assert.Equal("1 0 2 4 3", (await Node.ReadToLastPage(target, await Node.GetQuery(target))).IdNumbers());
    }

    [Fact]
    public async Task A_sort_with_an_index_reads_only_the_documents_that_tie()
    {
        var documents = Enumerable.Range(0, 3000).Select(n => $$"""{"n":{{n}},"path":"{{Beginning}}"}""");
        await Node.StoreNumbered(_c, documents, "n,path");
        var order = new QueryOrder([new(FieldPath.Of("n"), Descending: false), new(FieldPath.Of("path"), Descending: false)]);
        var query = new DocumentQuery(_c, [], order, After: null) { Limits = new(Documents: 10, Rows: 500, Bytes: null) };

        var (_, result) = Node.Services.GetRequiredService<DocumentReader>().List(query, CancellationToken.None);

        Assert.Equal(10, Assert.IsType<QueryResult.Page>(result).Items.Count);
    }

    private Task Store(bool isIndexed, params string[] paths) =>
        Node.StoreNumbered(_c, paths.Select(path => $$"""{"n":1,"path":"{{path}}"}"""), isIndexed ? ["path", "n,path[folded]"] : []);
}
