using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Tests.Replication.Peers;

public sealed class AddressListTests
{
    [Fact]
    public void A_header_is_ASCII_and_has_the_first_addresses_whole()
    {
        var addresses = Enumerable.Range(1, 200).Select(i => new PeerAddress(new NodeName($"n{i}"), $"https://bücher-{i}:9081")).ToList();

        var header = AddressList.FormatHeader(addresses)!;
        var parsed = AddressList.ParseHeader(header);

        Assert.True(Ascii.IsValid(header));
        Assert.InRange(header.Length, 2900, 3000);
        Assert.Equal(addresses.Take(parsed.Count), parsed);
    }

    [Fact]
    public void A_garbled_header_gives_only_valid_names()
    {
        var random = new Random(1);
        string[] parts = ["n1", "=", "%3D", "%0A", "%", "%FF", " ", "http://a:1", "\0"];

        var parsed = Enumerable.Range(0, 2000).SelectMany(_ => AddressList.ParseHeader(string.Concat(random.GetItems(parts, 8)))).ToList();

        Assert.NotEmpty(parsed);
        Assert.All(parsed, address => Assert.Matches("^(n1)+$", address.Name.Value));
    }
}
