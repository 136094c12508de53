using Microsoft.Extensions.Configuration;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.Tests.Configuration.Loading;

public sealed class DerivedSettingsTests
{
    private const string OfN2 = "Node:PeerUrl=http://n2.shop:9081, Node:PublicUrl=http://n2.shop:8081";

    [Theory]
    [InlineData("n2", "", $"Node:Name=n2, {OfN2}")]
    [InlineData("N2.shop.example", "", $"Node:Name=n2, {OfN2}")]
    [InlineData("n3.example", "", "Node:Name=n3.example, Node:PeerUrl=https://[fd00::3]:9443, Node:PublicUrl=https://[fd00::3]:8081")]
    [InlineData("n1", "--Node:Name=n2", OfN2)]
    [InlineData("n2", "--Node:PublicUrl=http://db:80", "Node:Name=n2, Node:PeerUrl=http://n2.shop:9081")]
    [InlineData("n2", "--Node:PeerUrl=http://other:9000", "Node:Name=n2, Node:PublicUrl=http://n2.shop:8081")]
    [InlineData("n2", "--Node:Name=learner", "")]
    [InlineData("n2", "--Node:Name=", "")]
    [InlineData("n20", "", "")]
    public void Only_missing_settings_are_derived_from_the_entry_of_the_node(string hostName, string argument, string derived) =>
        Assert.Equal(derived, DerivedSettings.AddTo(Configure(argument), hostName).ToString());

    [Fact]
    public void Derived_settings_are_valid()
    {
        var configuration = Configure("--Cluster:Voters:n3.example=http://n3:9081");
        configuration["Access:Anonymous"] = "true";

        DerivedSettings.AddTo(configuration, "n2");

        var node = Settings.Read(configuration).Node;
        Assert.Equal(("n2", "http://n2.shop:8081", "http://n2.shop:9081"), (node.Name, node.PublicUrl, node.PeerUrl));
    }

    [Fact]
    public void The_error_for_a_missing_name_has_the_host_name() => Assert.StartsWith(
        $"Node:Name is required, because Cluster:Voters does not list the host name '{Dns.GetHostName()}'.",
        Assert.Throws<StartupException>(() => Settings.Read(Configure(""))).Message,
        StringComparison.Ordinal);

    private static IConfiguration Configure(string argument) => new ConfigurationBuilder()
        .AddCommandLine(
        [
            "--Node:DataDirectory=data",
            "--Cluster:Secret=a secret for the tests",
            "--Cluster:Voters:n1=http://n1.shop:9081",
            "--Cluster:Voters:n2=http://n2.shop:9081\r",
            "--Cluster:Voters:n3.example=https://[fd00::3]:9443",
            .. argument.Split(' ', StringSplitOptions.RemoveEmptyEntries),
        ])
        .Build();
}
