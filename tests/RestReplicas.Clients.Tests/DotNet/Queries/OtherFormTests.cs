namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>A query over values in another form gives the right documents, or an exception that says what to do.</summary>
[Collection(OutsideClients.Name)]
public sealed class OtherFormTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    private enum Phase
    {
        Open,
        Closed,
        Archived,
    }

    [Fact]
    public async Task A_filter_finds_a_field_under_its_other_name_at_any_depth()
    {
        var products = await Given<Product>(
            """{"stock":20,"maker":{"country":"NO"},"parts":[{"country":"NO"}]}""",
            """{"Stock":20,"Maker":{"Country":"NO"},"Parts":[{"Country":"NO"}]}""",
            """{"Stock":5,"maker":{"Country":"NO"},"parts":[{"Country":"SE"}]}""",
            """{"Maker":{},"Parts":[{}]}""");

        Assert.Equal("0 1", await Ids(products.Where(p => p.Stock > 10)));
        Assert.Equal("2 3", await Ids(products.Where(p => p.Stock != 20)));
        Assert.Equal("0 1 2", await Ids(products.Where(p => p.Maker!.Country == "NO")));
        Assert.Equal("3", await Ids(products.Where(p => p.Maker!.Country == "none")));
        Assert.Equal("0 1", await Ids(products.Where(p => p.Parts!.Any(part => part.Country == "NO"))));
        Assert.Equal("2 3", await Ids(products.Where(p => p.Parts!.All(part => part.Country != "NO"))));
        Assert.Equal(40, await products.Where(p => p.Stock > 10).SumAsync(p => p.Stock, Cancelled));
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
    public async Task A_filter_finds_an_enum_by_its_number_and_by_its_name()
    {
        var tickets = await Given<Ticket>("""{"phase":1}""", """{"phase":"Closed"}""", """{"phase":"CLOSED"}""", """{"Phase":0}""");

        Assert.Equal("0 1 2", await Ids(tickets.Where(t => t.Phase == Phase.Closed)));
        Assert.Equal("3", await Ids(tickets.Where(t => t.Phase != Phase.Closed)));
        Assert.Equal(3, await Store.Collection<NumberedTicket>(Name).Where(t => t.Phase > Phase.Open).CountAsync(Cancelled));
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
        Assert.Equal("1", await Ids(accounts.Where(a => a.Email == "new").OrderBy(a => a.Credits)));
        Assert.Equal("0 1", await Ids(accounts.OrderBy(a => a.Email)));
        await accounts.UpdateAsync("0", same => same, Cancelled);
        Assert.Equal("1 0", await Ids(accounts.OrderBy(a => a.Credits)));
    }

    private sealed record Maker(string Country = "none");

    private sealed record Product(int Stock, Maker? Maker, List<Maker>? Parts);

    private sealed record Ticket([property: JsonConverter(typeof(JsonStringEnumConverter<Phase>))] Phase Phase);

    private sealed record NumberedTicket(Phase Phase);
}
