using RestReplicas.Model.Lists;
using RestReplicas.Scheduling;

namespace RestReplicas.Tests.Api.Queries;

/// <summary>Scans with helpers on real threads. <see cref="Generated.GeneratedQueryTests"/> has the variety of queries.</summary>
[Tier(Tier.Full)]
public sealed class SplitScanTests : FolderTest
{
    private const int Documents = 5_000;

    [Theory]
    [InlineData("rare=true&limit=10", "999 1999 2999 3999 4999")]
    [InlineData("rare=true&sort=-.id", "4999 3999 2999 1999 999")]
    [InlineData("sort=n&limit=3", "0 1 2")]
    [InlineData("sort=-n&limit=3", "4999 4998 4997")]
    public async Task Helpers_change_neither_the_page_nor_the_number_of_documents_read(string query, string expected)
    {
        var helpers = new Threads();
        var node = await Start(helpers);

        var page = await node.GetQuery($"things?{query}");

        Assert.Equal(expected, page.IdNumbers());
        Assert.Equal(Documents, page.TimingOf("list").Documents);
        Assert.NotEqual(0, helpers.Begun);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(251)]
    [InlineData(900)]
    public async Task Helpers_count_each_match_once_wherever_the_pages_end(int? documentsOfPage)
    {
        var helpers = new Threads();
        var node = await Start(helpers);
        node.StopQueriesAfter(documentsOfPage);
        const string Query = "things/_summary?rare=false";

        var groups = await node.ReadToLastPage(Query, await node.GetQuery(Query, QuerySteps.InParts));

        Assert.Equal(Documents - 5, groups.Sum(group => group.GetProperty("count").GetInt32()));
        Assert.NotEqual(0, helpers.Begun);
    }

    [Fact]
    public async Task A_scan_gets_no_helpers_that_would_see_a_later_state()
    {
        var helpers = new Threads();
        var node = await Start(helpers);
        helpers.BeforeOpening = () => node.Put("/v1/things/01999", "{}").Wait(Cancelled);

        Assert.Equal("999 1999 2999 3999 4999", (await node.GetQuery("things?rare=true")).IdNumbers());
        Assert.Equal(0, helpers.Begun);
    }

    private async Task<WebNode> Start(Threads helpers)
    {
        var node = Own(await WebNode.StartAlone(Folder));
        var documents = Enumerable.Range(0, Documents).Select(n => JsonSerializer.Serialize(new { n, rare = n % 1000 == 999 }));
        await node.StoreNumbered("things", documents);
        node.Services.GetRequiredService<QueryRunner>().HelpersOf = _ => helpers;
        return node;
    }

    private sealed class Threads : IScanHelpers
    {
        public int Begun { get; private set; }

        /// <summary>Runs when the scan asks how many connections its helpers need.</summary>
        public Action? BeforeOpening { get; set; }

        public int MaxCount
        {
            get
            {
                BeforeOpening?.Invoke();
                return CountAvailable();
            }
        }

        public int PieceRows => 200;

        public bool MustYield => false;

        public int CountAvailable() => 3;

        public Task<T>? TryBegin<T>(Func<T> work)
        {
            Begun++;
            return Task.Run(work);
        }
    }
}
