using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>Numbered pages, omitted fields, and the methods of LINQ that run in the cluster.</summary>
[Collection(KeyedNodeClients.Name)]
public sealed class SequenceTests(KeyedNode node) : MeasuredQueryTest(node)
{
    private static readonly string Kilobyte = new('x', 1000);

    [Fact, Tier(Tier.Full)]
    public async Task Only_the_needed_documents_are_transferred()
    {
        var query = (await Fill(1000, number => new Post(number, Kilobyte))).OrderBy(p => p.Number);

        Assert.Equal(Enumerable.Range(975, 25), await Numbers(query.Skip(975).Take(25)));
        AssertTransferred(3, 30_000); // a sort also looks for documents that lack its field, and once for other forms
        Assert.Equal(1000, await query.LongCountAsync(Cancelled));
        AssertTransferred(1, 100);
        Assert.True(await query.AnyAsync(Cancelled));
        AssertTransferred(1, 1300);
        Assert.Equal("00000", (await query.FirstOrDefaultAsync(Cancelled))!.Id);
        AssertTransferred(2, 1400);
    }

    [Fact, Tier(Tier.Full)]
    public async Task Chains_of_Skip_and_Take_mean_the_same_as_in_LINQ()
    {
        var posts = await Fill(12, number => new Post(number));
        var draw = new RandomValues(new Random(1));
        for (var round = 0; round < 60; round++)
        {
            ReplicaSequence<Post> actual = posts.Where(p => p.Number != 3).OrderByDescending(p => p.Number);
            var expected = Enumerable.Range(0, 12).Where(number => number != 3).Reverse().ToList();
            foreach (var count in draw.Several(() => draw.Of(int.MinValue, -1, 0, 1, 2, 3, 5, 8, 11, int.MaxValue)))
            {
                var skips = draw.Truth();
                actual = skips ? actual.Skip(count) : actual.Take(count);
                expected = [.. skips ? expected.Skip(count) : expected.Take(count)];
            }

            Assert.Equal(expected, await Numbers(actual));
            Assert.Equal(expected.Count, await actual.CountAsync(Cancelled));
            Assert.Equal(expected.Count > 0, await actual.AnyAsync(Cancelled));
            Assert.Equal(expected.Cast<int?>().FirstOrDefault(), (await actual.FirstOrDefaultAsync(Cancelled))?.Value.Number);
        }
    }

    [Fact]
    public async Task Source_that_was_written_for_LINQ_keeps_its_meaning()
    {
        var query = (await Fill(3, number => new Post(number))).Query();
        var either = Kilobyte == "" ? query : query.Skip(count: 1);
        either = either.Take(count: 1);

        Assert.Equal("00001", (await either.SingleAsync(cancellationToken: Cancelled).AsTask()).Id);
        Assert.True(await query.AnyAsync(p => p.Id == "00002", Cancelled)); // the id of the document, although Post has one too
        Assert.Equal([2], await Numbers(query.Take(^1..)));
        await Assert.ThrowsAsync<InvalidOperationException>(() => query.SingleOrDefaultAsync(Cancelled).AsTask());
        await Assert.ThrowsAsync<InvalidOperationException>(() => query.Skip(3).FirstAsync(Cancelled).AsTask());
    }

    [Theory]
    [InlineData("Skip")]
    [InlineData("Take")]
    public void The_result_of_Skip_and_Take_has_no_method_that_writes(string method)
    {
        var result = typeof(ReplicaQuery<Post>).GetMethod(method)!.ReturnType;

        Assert.Equal(
            "AnyAsync AsAsyncEnumerable CountAsync FirstAsync FirstOrDefaultAsync GetAsyncEnumerator LongCountAsync "
            + "Select SingleAsync SingleOrDefaultAsync Skip Take",
            string.Join(' ', result.GetMethods().Where(own => own.DeclaringType != typeof(object)).Select(own => own.Name).Order()));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_skip_beyond_the_largest_offset_continues_with_ids()
    {
        var posts = await Fill(11_110, number => new Post(number, number < 10_000 ? "" : Kilobyte));

        Assert.Equal([11_100, 11_101], await Numbers(posts.Query().Skip(11_100).Take(2)));
        AssertTransferred(3, 120_000);

        var page = await posts.Where(p => p.Number != 0).Omit(p => p.Body).GetNumberedPageAsync(5002, 2, Cancelled);
        Assert.Equal([new(10_003), new(10_004)], page.Items.Select(item => item.Value));
        Assert.Equal(11_109, page.TotalCount);
        AssertTransferred(3, 1100);

        Assert.Empty((await posts.Query().GetNumberedPageAsync(int.MaxValue, int.MaxValue, Cancelled)).Items);
        AssertTransferred(1, 120_000);
    }

    [Theory]
    [InlineData(1, "6 5 4")]
    [InlineData(3, "0")]
    [InlineData(4, "")]
    public async Task A_numbered_page_and_its_total_take_one_request_beside_the_checks_of_the_sort(int number, string expected)
    {
        var posts = await Fill(7, each => new Post(each, Kilobyte));

        var page = await posts.OrderByDescending(p => p.Number).Omit(p => p.Body).GetNumberedPageAsync(number, 3, Cancelled);

        Assert.Equal((expected, 7, 3), (string.Join(' ', page.Items.Select(item => item.Value.Number)), page.TotalCount, page.PageCount));
        AssertTransferred(3, 800);
    }

    [Fact, Tier(Tier.Full)]
    public async Task An_omitted_property_reads_as_its_initial_value_but_totals_and_changes_see_it()
    {
        var posts = await Fill(2, number => new Post(number, "text"));
        var query = posts.Where(p => p.Body == "text").Omit(p => p.Body);

        Assert.Equal("none", (await query.FirstAsync(Cancelled)).Value.Body);
        Assert.Equal([new("TEXT", 2)], await query.GroupBy(p => p.Loud).CountAsync(Cancelled));
        await query.PatchAsync(patch => patch.Set(p => p.Number, 9), cancellationToken: Cancelled);
        Assert.Equal(new(9, "text"), (await posts.Query().FirstAsync(Cancelled)).Value);
        Assert.Throws<NotSupportedException>(() => Collection<DocumentGroup>().Query().Omit(required => required.Count));
    }

    [Fact]
    public async Task Take_replaces_a_skipped_unreadable_document_but_a_numbered_page_does_not()
    {
        var query = (await Fill(4, number => new Post(number))).Query();
        await Put("00000", """{"number":"none"}""");
        Options.OnUnreadable = _ => { };

        Assert.Equal([1, 2], await Numbers(query.Take(2)));
        Assert.Equal("00001", Assert.Single((await query.GetNumberedPageAsync(1, 2, Cancelled)).Items).Id);
    }

    private static async Task<List<int>> Numbers(IAsyncEnumerable<Document<Post>> posts) =>
        await posts.Select(post => post.Value.Number).ToListAsync(Cancelled);

    private sealed record Post(int Number, string Body = "none", string? Id = null)
    {
        public string Loud => Body.ToUpperInvariant()[..Math.Min(Body.Length, 4)];
    }
}
