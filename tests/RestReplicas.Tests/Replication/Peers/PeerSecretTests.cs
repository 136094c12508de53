using Microsoft.AspNetCore.Http;
using RestReplicas.Replication.Peers.Headers;

namespace RestReplicas.Tests.Replication.Peers;

public sealed class PeerSecretTests
{
    private const string Old = "the old secret", New = "the new secret";

    /// <summary>As docs/operate/security.md replaces it: all nodes get both, one after the other, and then lose the old one.</summary>
    [Fact]
    public void Nodes_accept_each_other_at_every_step_of_a_cluster_secret_rotation()
    {
        foreach (var together in ((string, string)[][])[[(Old, ""), (Old, Old), (New, Old)], [(New, Old), (New, "")]])
        {
            Assert.All(together, node => Assert.All(together, peer => Assert.True(Accepts(node, peer), $"{node} refuses {peer}")));
        }

        Assert.False(Accepts((New, ""), (Old, "")));
        Assert.False(Accepts((Old, ""), (New, "")));
        Assert.False(Accepts((New, Old), ("", "")));
    }

    private static bool Accepts((string Current, string Previous) node, (string Current, string Previous) peer)
    {
        using var request = new HttpRequestMessage();
        new PeerSecret(() => peer).Show(request);
        return new PeerSecret(() => node).IsShownIn(new HeaderDictionary(request.Headers.ToDictionary(h => h.Key, h => new Microsoft.Extensions.Primitives.StringValues([.. h.Value]))));
    }
}
