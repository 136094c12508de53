using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using RestReplicas.Api;
using RestReplicas.Api.Access;
using RestReplicas.Api.Limits;
using RestReplicas.Scheduling;

namespace RestReplicas.Tests.Api.Access;

/// <summary>Whose <c>X-Forwarded-*</c> count, and what a client is called then.</summary>
public sealed class TrustedProxiesTests : FolderTest
{
    private const string Proxies = "10.0.0.0/8 fd00::1";

    /// <summary>Headers as <c>Name: value; Name: value</c>, without <c>X-Forwarded-</c>.</summary>
    [Theory]
    [InlineData("", "10.0.0.5", "For: 192.0.2.7; Proto: https; Host: db.example; Prefix: /db", "http://node:1 10.0.0.5", null)]
    [InlineData(Proxies, "10.0.0.5", "For: 192.0.2.7; Proto: https; Host: db.example; Prefix: /db", "https://db.example/db 192.0.2.7", "address 192.0.2.7")]
    [InlineData(Proxies, "::ffff:10.0.0.5", "For: 192.0.2.7", "http://node:1 192.0.2.7", "address 192.0.2.7")] // on a socket for both families
    [InlineData(Proxies, "fd00::1", "For: [2001:db8:1:2:3:4:5:6]:4711", "http://node:1 2001:db8:1:2:3:4:5:6", "address 2001:db8:1:2::/64")]
    [InlineData(Proxies, "192.0.2.9", "For: 192.0.2.7; Proto: https; Host: db.example; Prefix: /db", "http://node:1 192.0.2.9", "address 192.0.2.9")] // not by a proxy
    [InlineData(Proxies, "fd00::2", "For: 192.0.2.7", "http://node:1 fd00::2", "address fd00::/64")]
    [InlineData(Proxies, "127.0.0.1", "For: 192.0.2.7", "http://node:1 127.0.0.1", "address 127.0.0.1")] // the framework trusts this machine
    [InlineData(Proxies, "::1", "For: 192.0.2.7", "http://node:1 ::1", "address ::/64")]
    [InlineData(Proxies, "10.0.0.5", "For: 203.0.113.1, 192.0.2.7, 10.0.0.6; Host: evil.example, db.example, inner", "http://db.example 192.0.2.7", "address 192.0.2.7")]
    [InlineData(Proxies, "10.0.0.5", "For: 10.0.0.9", "http://node:1 10.0.0.9", "address 10.0.0.9")] // a client beside the proxy
    [InlineData(Proxies, "10.0.0.5", "Proto: https", "https://node:1 10.0.0.5", null)]
    [InlineData(Proxies, "10.0.0.5", "", "http://node:1 10.0.0.5", null)] // everybody behind that proxy
    public async Task X_Forwarded_headers_are_honored_only_from_trusted_proxies(
        string proxies, string from, string headers, string seen, string? client)
    {
        var context = await Receive(proxies, from, headers);

        var request = context.Request;
        Assert.Equal(seen, $"{request.Scheme}://{request.Host}{request.PathBase} {context.Connection.RemoteIpAddress}");
        var expected = client is null ? ClientId.OfConnection(context.Connection.Id) : new ClientId(client, IsKnown: true);
        Assert.Equal(expected, new ClientIdentifier(Access(proxies)).Of(context));
    }

    [Fact]
    public async Task A_client_with_an_API_key_is_identified_by_the_keys_name_instead_of_the_clients_IP_address()
    {
        var context = await Receive(Proxies, "10.0.0.5", "For: 192.0.2.7");
        using var key = new ApiKey("shop", new());
        context.Features.Set(key);

        Assert.Equal(ClientId.OfKey("shop"), new ClientIdentifier(Access(Proxies)).Of(context));
    }

    /// <summary>The name that the client asked, not that of the node behind the proxy.</summary>
    [Fact, Tier(Tier.Full)]
    public async Task Host_and_origin_checks_use_X_Forwarded_Host_from_a_trusted_proxy()
    {
        await using var node = await WebNode.StartAlone(Folder, ("Access:Proxies:0", "127.0.0.1"), ("Access:Hosts:0", "db.example"));
        var inner = ("Host", "restreplicas.internal");
        var asked = ("X-Forwarded-Host", "db.example");
        var page = ("Origin", "https://db.example");

        (await node.Get("/v1/books", inner)).IsProblem(403, "foreign-host");
        (await node.Get("/v1/books", inner, asked)).Is(200);
        (await node.Get("/v1/books", ("Host", "db.example"), ("X-Forwarded-Host", "evil.example"))).IsProblem(403, "foreign-host");
        (await node.Send("POST", "/cluster/transfer?to=n9", inner, asked, page)).IsProblem(409, "refused");
        (await node.Send("POST", "/cluster/transfer?to=n9", inner, asked, ("Origin", "https://evil.example"))).IsProblem(403, "foreign-page");
    }

    private static AccessOptions Access(string proxies) => new() { Proxies = proxies.Split(' ', StringSplitOptions.RemoveEmptyEntries) };

    private static async Task<HttpContext> Receive(string proxies, string from, string headers)
    {
        await using var services = new ServiceCollection().AddLogging().AddSingleton(Access(proxies)).BuildServiceProvider();
        var context = new DefaultHttpContext { Connection = { RemoteIpAddress = IPAddress.Parse(from) }, Request = { Scheme = "http", Host = new("node:1") } };
        foreach (var header in headers.Split("; ", StringSplitOptions.RemoveEmptyEntries))
        {
            context.Request.Headers["X-Forwarded-" + header.Split(": ")[0]] = header.Split(": ")[1];
        }

        await new ApplicationBuilder(services).UseTrustedProxies().Build()(context);
        return context;
    }
}
