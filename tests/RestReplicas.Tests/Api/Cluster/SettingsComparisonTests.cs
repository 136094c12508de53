using RestReplicas.Api.Cluster;
using RestReplicas.Replication.Peers.Reports;

namespace RestReplicas.Tests.Api.Cluster;

public sealed class SettingsComparisonTests
{
    private static readonly SharedSettings Usual = new(HasRedis: true, HasBackups: true, HasCurrentReads: false, "keys", TimeSpan.Zero);

    [Fact]
    public void Only_the_odd_node_has_a_note_for_each_switch()
    {
        var odd = Usual with { HasRedis = false, HasBackups = false, HasCurrentReads = true };

        var diagnostics = Compare(odd, Usual, Usual);

        string[] expected =
        [
            "This node lacks Lease:Redis, unlike n2, n3.",
            "This node lacks Backups:To, unlike n2, n3.",
            "This node has Reads:Current, unlike n2, n3.",
        ];
        Assert.Equal(expected, diagnostics.Select(diagnostic => diagnostic.Problem));
        Assert.All(diagnostics, diagnostic => Assert.Equal(Severity.Note, diagnostic.Severity));
        Assert.Empty(Compare(Usual, odd, Usual));
    }

    [Fact]
    public void Of_two_nodes_that_differ_both_have_the_note() => Assert.Single(Compare(Usual, Usual with { HasRedis = false }));

    [Fact]
    public void A_node_without_comparable_peers_has_no_finding() => Assert.Empty(Compare(Usual));

    [Fact]
    public void A_node_without_keys_is_named_as_open() =>
        Assert.Equal("This node requires no API key, unlike n2, n3.", Compare(Usual with { Keys = null }, Usual, Usual).Single().Problem);

    [Theory]
    [InlineData(10, 10, Severity.Warning)]
    [InlineData(9, 60, Severity.Note)]
    [InlineData(60, 9, Severity.Note)]
    public void Different_keys_are_a_warning_after_ten_minutes_without_a_change_on_any_node(int own, int others, Severity expected)
    {
        var other = Usual with { KeysAge = TimeSpan.FromMinutes(others) };

        var diagnostic = Assert.Single(Compare(Usual with { Keys = "old", KeysAge = TimeSpan.FromMinutes(own) }, other, other));

        Assert.Equal(expected, diagnostic.Severity);
    }

    private static List<Diagnostic> Compare(SharedSettings own, params SharedSettings[] others)
    {
        var byName = others.Index().ToDictionary(other => $"n{other.Index + 2}", other => other.Item);
        return [.. new SettingsComparison(own, byName).Run().Select(result => result.Diagnostic).OfType<Diagnostic>()];
    }
}
