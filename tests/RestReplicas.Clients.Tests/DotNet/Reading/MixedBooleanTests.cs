using System.Text.Json.Nodes;
using RestReplicas.Client;
using RestReplicas.Clients.Tests.DotNet.Queries;

namespace RestReplicas.Clients.Tests.DotNet.Reading;

/// <summary>A field that is stored as a Boolean in some documents, and as a number in others.</summary>
[Collection(OutsideClients.Name)]
public sealed class MixedBooleanTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    [Theory]
    [InlineData("level[nin]=1,true", false, "1 2")]
    [InlineData("level[ne]=1", true, "2")]
    public async Task Excluding_1_is_refused_until_true_is_excluded_too_or_the_change_is_confirmed(string filter, bool all, string kept)
    {
        var levels = await Given<JsonObject>("""{"level":false}""", """{"level":true}""", """{"level":1}""", """{"level":2}""");

        Assert.Equal("invalid-request", await ProblemOf(Delete(levels.Where($"level[ne]=1"))));
        Assert.Equal("0 1 2 3", await Ids(levels.Query()));

        await levels.Where((ListQuery)filter).DeleteAsync(all: all, cancellationToken: Cancelled);

        Assert.Equal(kept, await Ids(levels.Query()));
    }
}
