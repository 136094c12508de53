namespace RestReplicas.Tests.Platform;

/// <summary>Finds tests that would fail on Windows instead of being skipped. A run on Linux does not show these mistakes.</summary>
public sealed partial class WindowsRuleTests
{
    [Fact]
    public void Tests_create_symbolic_links_only_through_the_harness()
    {
        var files = FindFiles(CreatesLink()).Select(Path.GetFileName);

        Assert.Equal([$"{nameof(SymbolicLinks)}.cs"], files);
    }

    /// <summary>The attribute only silences an analyzer. xUnit ignores it.</summary>
    [Fact]
    public void A_test_that_is_marked_as_unsupported_on_Windows_begins_with_a_skip()
    {
        // The tests of balancers need HAProxy or nginx, so none is in the quick run.
        var balancing = Path.Combine(Programs.Repository, "tests", "RestReplicas.Cluster.Tests", "Balancing");

        Assert.DoesNotContain(FindFiles(UnsupportedWithoutSkip()), file => Path.GetDirectoryName(file) != balancing);
    }

    [Theory]
    [InlineData("[Fact, UnsupportedOSPlatform(\"windows\")] void A() { Needs.Unix(\"set permissions\"); }", false)]
    [InlineData("[UnsupportedOSPlatform(\"windows\")]\nvoid A()\n{\n    Needs.Linux(\"mount\");\n}", false)]
    [InlineData("[Fact, UnsupportedOSPlatform(\"windows\")] void A() { B(); Needs.Unix(\"set permissions\"); }", true)]
    [InlineData("[UnsupportedOSPlatform(\"windows\")] class A { void B() { Needs.Unix(\"set permissions\"); } }", true)]
    public void The_rule_accepts_only_a_skip_in_the_first_statement(string source, bool isViolation) =>
        Assert.Equal(isViolation, UnsupportedWithoutSkip().IsMatch(source));

    private static IEnumerable<string> FindFiles(Regex pattern) =>
        from file in Directory.EnumerateFiles(Path.Combine(Programs.Repository, "tests"), "*.cs", SearchOption.AllDirectories)
        where pattern.IsMatch(File.ReadAllText(file))
        select file;

    [GeneratedRegex(@"\.Create(As)?SymbolicLink\(")]
    private static partial Regex CreatesLink();

    [GeneratedRegex("""UnsupportedOSPlatform\("windows"\)(?![^{;]*\{\s*Needs\.(Unix|Linux)\()""")]
    private static partial Regex UnsupportedWithoutSkip();
}
