using RestReplicas.Configuration.Loading;

namespace RestReplicas.Tests.Configuration;

public class AccessSettingsTests
{
    [Theory]
    [InlineData("localhost", true)]
    [InlineData("*.example.com", true)]
    [InlineData("*", true)]
    [InlineData("my_node", true)]
    [InlineData("bücher.example", true)]
    [InlineData("10.0.0.1", true)]
    [InlineData("[::1]", true)]
    [InlineData("::1", false)] // what a request has is in brackets
    [InlineData("localhost:8081", false)]
    [InlineData("http://localhost", false)]
    [InlineData("*example.com", false)]
    [InlineData("localhost/v1", false)]
    [InlineData("", false)]
    public void An_allowed_host_must_be_a_name_or_an_IP_address_without_a_port(string host, bool isOne) =>
        Assert.Equal(isOne ? [] : ["Access:Hosts:0 must be"], Faults(new() { Hosts = [host] }));

    [Theory]
    [InlineData("https://shop.example.com", true)]
    [InlineData("https://shop.example.com/", true)]
    [InlineData("http://localhost:*", true)]
    [InlineData("http://[::1]:*", true)]
    [InlineData("http://10.0.0.1:3000", true)]
    [InlineData("capacitor://localhost", true)] // of an app
    [InlineData("localhost:3000", false)]
    [InlineData("shop.example.com", false)]
    [InlineData("https://shop.example.com/cart", false)]
    [InlineData("https://*.example.com", false)]
    [InlineData("http://localhost:*/", false)]
    [InlineData("http://localhost:x", false)]
    [InlineData("http://user@localhost", false)]
    [InlineData("file:///home", false)]
    [InlineData("null", false)]
    [InlineData("*", false)]
    [InlineData("", false)]
    public void An_allowed_origin_must_have_only_a_scheme_a_host_and_an_optional_port(string origin, bool isOne) =>
        Assert.Equal(isOne ? [] : ["Access:Origins:0 must be"], Faults(new() { Origins = [origin] }));

    [Theory]
    [InlineData("https://shop.example.com", "https://shop.example.com", true)]
    [InlineData("https://SHOP.example.com:443/", "https://shop.example.com", true)]
    [InlineData("https://bücher.example", "https://xn--bcher-kva.example", true)]
    [InlineData("https://shop.example.com", "http://shop.example.com", false)]
    [InlineData("https://shop.example.com", "https://shop.example.com:8443", false)]
    [InlineData("https://shop.example.com", "https://shop.example.com.evil.example", false)]
    [InlineData("https://shop.example.com", "https://evil.example", false)]
    [InlineData("http://localhost:*", "http://localhost:3000", true)]
    [InlineData("http://localhost:*", "http://localhost", true)]
    [InlineData("http://localhost:*", "https://localhost:3000", false)]
    [InlineData("http://localhost:*", "http://localhost.evil.example:3000", false)]
    [InlineData("http://localhost:*", "http://127.0.0.1:3000", false)]
    [InlineData("http://[::1]:*", "http://[::1]:3000", true)]
    [InlineData("http://localhost:*", "null", false)]
    public void An_origin_matches_a_pattern_only_if_scheme_host_and_port_all_match(string setting, string page, bool matches)
    {
        var pattern = OriginPattern.Parse(setting);
        Assert.NotNull(pattern);
        Assert.Equal(matches, WebOrigin.Parse(page) is { } origin && pattern.Matches(origin));
    }

    [Theory]
    [InlineData("10.0.0.5", true)]
    [InlineData("10.1.0.0/16", true)]
    [InlineData("::1", true)]
    [InlineData("fd00::/8", true)]
    [InlineData("10.1.2.3/16", true)] // the network around it
    [InlineData("10.1.0.0/33", false)]
    [InlineData("10.1", false)]
    [InlineData("10", false)]
    [InlineData("haproxy", false)]
    [InlineData("10.0.0.5:8080", false)]
    [InlineData("", false)]
    public void A_trusted_proxy_must_be_an_IP_address_or_a_CIDR_network(string proxy, bool isOne) =>
        Assert.Equal(isOne ? [] : ["Access:Proxies:0 must be"], Faults(new() { Proxies = [proxy] }));

    /// <summary>The first words of each: the key, and that it is wrong.</summary>
    private static IEnumerable<string> Faults(AccessOptions options) =>
        SettingsValidator.Check(options).Select(fault => string.Join(' ', fault.Split(' ').Take(3)));
}
