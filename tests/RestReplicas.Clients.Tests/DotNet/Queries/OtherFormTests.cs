using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>A query over values in another form throws, and the repair that its message shows works.</summary>
[Collection(OutsideClients.Name)]
public sealed class OtherFormTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    private enum Phase
    {
        Open,
        Closed,
        Archived,
    }

    [Theory]
    [InlineData("""{"Stock":20,"maker":{"country":"NO"},"parts":[{"country":"NO"}]}""")]
    [InlineData("""{"stock":"20","maker":{"country":"NO"},"parts":[{"country":"NO"}]}""")]
    [InlineData("""{"stock":20,"Maker":{"country":"NO"},"parts":[{"country":"NO"}]}""")]
    [InlineData("""{"stock":20,"maker":{"Country":"NO"},"parts":[{"country":"NO"}]}""")]
    [InlineData("""{"stock":20,"maker":{"country":"NO"},"Parts":[{"country":"NO"}]}""")]
    [InlineData("""{"stock":20,"maker":{"country":"NO"},"parts":[{"Country":"NO"}]}""")]
    public async Task A_filter_throws_for_another_form_at_any_depth_until_the_document_is_written_again(string other)
    {
        var products = await Given<Product>(other, """{"maker":{},"parts":[{}]}""");
        var query = products.Where(p => p.Stock > 10 && p.Maker!.Country == "NO" && p.Parts!.Any(part => part.Country == "NO"));

        var error = await Assert.ThrowsAsync<NotSupportedException>(() => Ids(query));

        Assert.Matches("'0'.*UpdateAsync", error.Message);
        await products.UpdateAsync("0", same => same, Cancelled);
        Assert.Equal("0", await Ids(query));
        Assert.Equal("1", await Ids(products.Where(p => p.Maker!.Country == "none")));
    }

    [Fact]
    public async Task Totals_throw_for_another_form()
    {
        var products = await Given<Product>("""{"stock":20}""", """{"Stock":20}""");

        await Assert.ThrowsAsync<NotSupportedException>(() => products.Query().SumAsync(p => p.Stock, Cancelled));
        await Assert.ThrowsAsync<NotSupportedException>(() => products.Query().GroupBy(p => p.Stock).CountAsync(Cancelled));
    }

    [Fact]
    public async Task A_query_asks_only_at_the_first_use_of_a_field_and_a_deletion_each_time()
    {
        var products = await Given<Product>("""{"stock":20}""");
        Assert.Equal("0", await Ids(products.Where(p => p.Stock > 10)));
        await Put("1", """{"Stock":20}""");

        Assert.Equal("0", await Ids(products.Where(p => p.Stock > 10)));
        await Assert.ThrowsAsync<NotSupportedException>(() => Delete(products.Where(p => p.Stock == 0)));
    }

    [Fact]
    public async Task A_deletion_by_the_initial_value_spares_a_third_spelling()
    {
        var products = await Given<Product>("""{"STOCK":7}""", """{"stock":9}""");

        var error = await Assert.ThrowsAsync<ReplicaStoreException>(() => Delete(products.Where(p => p.Stock == 0)));

        Assert.Contains("'STOCK' in place of 'stock'", error.Message, StringComparison.Ordinal);
        Assert.Equal(2, (await Stored()).Count);
    }

    [Fact]
    public async Task A_third_spelling_is_unreadable_until_it_is_renamed()
    {
        var products = await Given<Product>("""{"STOCK":7}""");

        var error = await Assert.ThrowsAsync<UnreadableDocumentException>(() => Ids(products.Query()));

        const string Repair = """Where($"STOCK[exists]=true&stock[exists]=false").ModifyAsync(u => u.Rename("STOCK", d => d.Stock))""";
        Assert.Contains(Repair, error.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<UnreadableDocumentException>(async () =>
            await products.Query().Select(d => d.Value.Stock).ToListAsync(Cancelled));
        await products.Where($"STOCK[exists]=true&stock[exists]=false")
            .ModifyAsync(u => u.Rename("STOCK", d => d.Stock), cancellationToken: Cancelled);
        Assert.Equal("0", await Ids(products.Where(p => p.Stock == 7)));
    }

    [Fact]
    public async Task An_upsert_creates_no_second_document_beside_another_spelling()
    {
        var accounts = await Given<Account>("""{"email":"bo"}""", """{"Email":"ann"}""");
        await accounts.PutIndexAsync("email", a => a.Email, unique: true, cancellationToken: Cancelled);

        await Assert.ThrowsAsync<NotSupportedException>(() => accounts.Where(a => a.Email == "ann")
            .ModifyFirstAsync(u => u.Increment(a => a.Credits, 1), upsert: true, cancellationToken: Cancelled));

        Assert.Equal(2, (await Stored()).Count);
    }

    [Fact]
    public async Task An_enum_that_is_written_by_name_is_repaired_by_writing_it_again()
    {
        var tickets = await Given<Ticket>("""{"phase":1}""", """{"phase":"Closed"}""", """{"phase":"CLOSED"}""");
        var closed = tickets.Where(t => t.Phase == Phase.Closed);

        foreach (var id in (string[])["0", "2"])
        {
            Assert.Matches($"'{id}'.*UpdateAsync", (await Assert.ThrowsAsync<NotSupportedException>(() => Ids(closed))).Message);
            await tickets.UpdateAsync(id, same => same, Cancelled);
        }

        Assert.Equal("0 1 2", await Ids(closed));
    }

    [Fact]
    public async Task The_name_of_an_enum_that_is_written_as_a_number_is_repaired_by_setting_it()
    {
        var tickets = await Given<NumberedTicket>("""{"phase":"Open"}""", """{"phase":0}""");
        var open = tickets.Where(t => t.Phase == Phase.Open);

        var error = await Assert.ThrowsAsync<NotSupportedException>(async () => await open.CountAsync(Cancelled));

        const string Repair = """Where($"phase=Open").ModifyAsync(u => u.Set(d => d.Phase, Phase.Open))""";
        Assert.Contains(Repair, error.Message, StringComparison.Ordinal);
        await tickets.Where($"phase=Open").ModifyAsync(u => u.Set(d => d.Phase, Phase.Open), cancellationToken: Cancelled);
        Assert.Equal("0 1", await Ids(open));
    }

    [Fact]
    public async Task A_bulk_change_and_a_long_list_throw_until_the_document_is_written_again()
    {
        var products = await Given<Product>("""{"stock":20}""", """{"Stock":20}""");
        var many = Enumerable.Range(0, 6000).ToList();

        var deletion = await Assert.ThrowsAsync<NotSupportedException>(() => Delete(products.Where(p => p.Stock > 10)));
        await Assert.ThrowsAsync<NotSupportedException>(() => Ids(products.Where(p => many.Contains(p.Stock))));

        Assert.Matches("'1'.*'stock'.*UpdateAsync", deletion.Message);
        await products.UpdateAsync("1", same => same, Cancelled);
        Assert.Equal("0 1", await Ids(products.Where(p => many.Contains(p.Stock))));
        Assert.Equal(2, await Delete(products.Where(p => p.Stock > 10)));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"Credits":100}""")]
    [InlineData("""{"credits":"100"}""")]
    public async Task A_sort_throws_while_a_match_would_be_misplaced(string older)
    {
        var accounts = await Given<Account>(older, """{"email":"new","credits":5}""");

        var error = await Assert.ThrowsAsync<NotSupportedException>(() => Ids(accounts.OrderBy(a => a.Credits)));
        await Assert.ThrowsAsync<NotSupportedException>(() => accounts.OrderByDescending(a => a.Credits).GetPageAsync(1, null, Cancelled));

        Assert.Matches("'0'.*'credits'.*UpdateAsync", error.Message);
        Assert.Equal("0 1", await Ids(accounts.OrderBy(a => a.Email)));
        await accounts.UpdateAsync("0", same => same, Cancelled);
        Assert.Equal("1 0", await Ids(accounts.OrderBy(a => a.Credits)));
    }

    private sealed record Maker(string Country = "none");

    private sealed record Product(int Stock, Maker? Maker, List<Maker>? Parts);

    private sealed record Ticket([property: JsonConverter(typeof(JsonStringEnumConverter<Phase>))] Phase Phase);

    private sealed record NumberedTicket(Phase Phase);
}
