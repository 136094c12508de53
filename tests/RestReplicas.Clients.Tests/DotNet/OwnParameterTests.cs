using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>Query strings with a parameter that the client would otherwise add. A node refuses one that is given twice.</summary>
[Collection(KeyedNodeClients.Name)]
[Tier(Tier.Full)]
public sealed class OwnParameterTests(KeyedNode node)
{
    [Theory]
    [InlineData("timeout=20000")]
    [InlineData("consistency=local")]
    public async Task A_default_consistency_does_not_repeat_a_parameter_of_the_query(string parameter)
    {
        using var caller = new InterceptedStore(node, (_, send) => send(), options => options.Consistency = ReadConsistency.Linearizable);
        var notes = caller.Store.Collection<JsonObject>($"notes-{Guid.NewGuid():N}");
        await notes.PutAsync("a", [], cancellationToken: Cancelled);

        Assert.Single(await notes.ListAsync((ListQuery)parameter, cancellationToken: Cancelled).ToListAsync(Cancelled));
    }
}
