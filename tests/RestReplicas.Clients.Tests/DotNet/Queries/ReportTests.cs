using System.Linq.Expressions;
using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>Top groups, weeks, and the filters of a report.</summary>
[Collection(KeyedNodeClients.Name)]
[Tier(Tier.Full)]
public sealed class ReportTests(KeyedNode node) : MeasuredQueryTest(node)
{
    private static readonly DateTimeOffset Sunday = new(2026, 12, 27, 23, 30, 0, TimeSpan.FromHours(-8));

    [Fact]
    public async Task The_cluster_sends_only_the_top_groups()
    {
        var query = (await Fill(203, n => new Ticket($"t{n % 200}", n) { Lines = [new($"s{n % 200}", n)] })).Query();

        Assert.Equal([new("t0", 2), new("t1", 2)], await query.GroupBy(t => t.Tenant).TopAsync(2, Cancelled));
        AssertTransferred(2, 600); // the first use of a field searches for other forms
        Assert.Equal([new("t2", 204), new("t1", 202)], await query.GroupBy(t => t.Tenant).TopAsync(2, t => t.Minutes, Cancelled));
        AssertTransferred(3, 900);
        Assert.Equal([new("s2", 204)], await query.SelectMany(t => t.Lines).GroupBy(l => l.Sku).TopAsync(1, l => l.Count, Cancelled));
        AssertTransferred(5, 1100);
        Assert.Equal(200, (await query.GroupBy(t => t.Tenant).TopAsync(int.MaxValue, Cancelled)).Count);
    }

    [Fact]
    public async Task Top_groups_include_documents_that_lack_a_field()
    {
        var tickets = await Fill(3, n => new Ticket($"t{n}", 20 + n));
        await Put("old", """{"tenant":"t0"}""");

        Assert.Equal([new("t0", 35)], await tickets.Query().GroupBy(t => t.Tenant).TopAsync(1, t => t.Minutes, Cancelled));
    }

    [Fact]
    public async Task Weeks_are_those_of_ISO_8601_in_the_stored_time_zone()
    {
        var tickets = await Fill(10, n => new Ticket("t") { CreatedAt = Sunday.AddDays(n) });
        var weeks = tickets.Query()
            .GroupBy(t => new { Year = ISOWeek.GetYear(t.CreatedAt.Date), Week = ISOWeek.GetWeekOfYear(t.CreatedAt.DateTime) });

        var counts = await weeks.CountAsync(Cancelled);

        Assert.Equal([(2026, 52, 1L), (2026, 53, 7), (2027, 1, 2)], counts.Select(week => (week.Key.Year, week.Key.Week, week.Value)));
        Assert.Equal([counts[1]], await weeks.TopAsync(1, Cancelled));
        Assert.Throws<NotSupportedException>(() => tickets.Query().GroupBy(t => ISOWeek.GetYear(t.CreatedAt.UtcDateTime)));
    }

    [Fact]
    public async Task A_query_uses_the_indexes_of_fields_and_lists()
    {
        var shelves = Collection<Shelf>();
        await shelves.PutIndexAsync("name", s => s.Name, cancellationToken: Cancelled);
        await shelves.PutIndexAsync("tags", s => s.Tags, cancellationToken: Cancelled);
        await shelves.PutIndexAsync("tenants", s => s.Tickets.Select(t => t.Tenant), cancellationToken: Cancelled);
        await Fill(500, n => new Shelf($"n{n}x", [$"t{n}"], [new($"t{n}")]));
        await Put("other", """{"name":"n7x","tags":["t7"],"tickets":[{"tenant":"t7"}]}""");

        ReplicaQuery<Shelf>[] queries =
        [
            shelves.Where(s => s.Name == "n7x"),
            shelves.Where(s => s.Name.Contains("n7x")),
            shelves.Where(s => s.Tags.Contains("t7")),
            shelves.Where(s => s.Tickets.Any(t => t.Tenant == "t7")),
        ];
        foreach (var query in queries)
        {
            await Eventually.Holds(async () =>
                await query.ToListAsync(Cancelled) is [_, _] && Regex.IsMatch(Responses[^1].Cost, "\"[0-9] documents read"));
        }
    }

    [Fact]
    public async Task The_search_for_documents_without_a_time_uses_the_index_of_the_query()
    {
        await Collection<Ticket>().PutIndexAsync("recent", [t => t.Tenant, t => t.CreatedAt], cancellationToken: Cancelled);
        var tickets = await Fill(500, n => new Ticket($"t{n % 50}") { CreatedAt = Sunday });
        await Put("other", """{"tenant":"t2"}""");
        var query = tickets.Where(t => t.Tenant == "t1" && t.CreatedAt >= Sunday);
        while (Responses is not [_, var own] || !own.Cost.Contains("index recent", StringComparison.Ordinal))
        {
            Responses.Clear();
            await query.ToListAsync(Cancelled); // until the index is built
        }

        Assert.Equal(10, (await query.ToListAsync(Cancelled)).Count);
        Assert.Contains(Responses[^2..], each => each.Cost.EndsWith("\"0 documents read, index recent\"", StringComparison.Ordinal));

        await Put("own", """{"tenant":"t1"}""");
        var error = await Assert.ThrowsAsync<NotSupportedException>(() => query.CountAsync(Cancelled));
        Assert.Contains("'own'", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Invoked_lambdas_are_inlined()
    {
        var tickets = await Fill(6, n => new Ticket($"t{n % 2}", n) { Lines = [new("tea", n)] });
        Expression<Func<Ticket, bool>> isOwn = t => t.Tenant == "t1";
        Expression<Func<Ticket, int, bool>> hasMore = (t, least) => t.Lines.Any(l => l.Count > least);
        var ticket = isOwn.Parameters[0];
        var both = Expression.AndAlso(Expression.Invoke(isOwn, ticket), Expression.Invoke(hasMore, ticket, Expression.Constant(2)));
        var outer = Expression.Parameter(typeof(Ticket));

        var query = tickets.Where(Expression.Lambda<Func<Ticket, bool>>(Expression.Invoke(Expression.Lambda(both, ticket), outer), outer));

        Assert.Equal($"{tickets.Where(t => t.Tenant == "t1" && t.Lines.Any(l => l.Count > 2))}", $"{query}");
        Assert.Equal(3 + 5, await query.SumAsync(t => t.Minutes, Cancelled));
    }

    private sealed record Shelf(string Name, List<string> Tags, List<Ticket> Tickets);

    private sealed record Ticket(string Tenant, int Minutes = 15)
    {
        public DateTimeOffset CreatedAt { get; set; } = DateTimeOffset.UtcNow;

        public List<Line> Lines { get; set; } = [];
    }
}
