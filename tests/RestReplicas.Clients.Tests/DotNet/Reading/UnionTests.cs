using RestReplicas.Clients.Tests.DotNet.Queries;

namespace RestReplicas.Clients.Tests.DotNet.Reading;

[Collection(OutsideClients.Name)]
public sealed class UnionTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    [Fact]
    public async Task A_union_is_stored_as_its_case_and_comes_back()
    {
        Owner[] given = [new(new Cat(9)), new(new Dog("Rex")), new("fish"), new(null)];

        var owners = await Fill(given);

        Assert.Equal(["""{"pet":{"lives":9}}""", """{"pet":{"name":"Rex"}}""", """{"pet":"fish"}""", "{}"], await Stored());
        Assert.Equal(given, await owners.Query().Select(owner => owner.Value).ToListAsync(Cancelled));
    }

    [Fact]
    public async Task A_query_selects_by_the_case_and_by_its_properties()
    {
        var owners = await Fill([new(new Cat(9)), new(new Cat(2)), new(new Dog("Rex")), new("fish"), new(null)]);

        Assert.Equal("0 1", await Ids(owners.Where(o => o.Pet!.Value.Value is Cat)));
        Assert.Equal("3", await Ids(owners.Where(o => o.Pet!.Value.Value is string)));
        Assert.Equal("0", await Ids(owners.Where(o => o.Pet!.Value.Value is Cat && ((Cat)o.Pet.Value.Value).Lives > 5)));
        Assert.Equal("4", await Ids(owners.Where(o => o.Pet == null)));
    }

    [Fact]
    public async Task An_update_keeps_unknown_fields_only_within_one_case()
    {
        var owners = await Given<Owner>("""{"pet":{"lives":9,"color":"red"}}""");

        await owners.UpdateAsync("0", _ => new(new Cat(8)), Cancelled);
        Assert.Equal(["""{"pet":{"lives":8,"color":"red"}}"""], await Stored());
        await owners.UpdateAsync("0", _ => new(new Dog("Rex")), Cancelled);
        Assert.Equal(["""{"pet":{"name":"Rex"}}"""], await Stored());
    }

    [Fact]
    public async Task A_union_that_the_serializer_cannot_read_back_is_refused()
    {
        var put = Store.Collection<Shelter>(Name).PutAsync("0", new(new Dog("Rex")), cancellationToken: Cancelled);

        Assert.Matches("Nothing was written.*Dog.*JsonUnion", (await Assert.ThrowsAsync<NotSupportedException>(() => put)).Message);
        Assert.Empty(await Stored());
    }

    private async Task<Client.ReplicaCollection<Owner>> Fill(Owner[] given)
    {
        var owners = Store.Collection<Owner>(Name);
        await owners.PutManyAsync(given, owner => $"{Array.IndexOf(given, owner)}", Cancelled);
        return owners;
    }

    private sealed record Cat(int Lives);

    private sealed record Dog(string Name);

    private sealed record Owner(Pet? Pet);

    private sealed record Shelter(Unclassified Pet);

    [JsonUnion(TypeClassifier = typeof(JsonUnionTypeStructuralClassifier))]
    private union Pet(Cat, Dog, string);

    private union Unclassified(Cat, Dog);
}
