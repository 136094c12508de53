namespace RestReplicas.Tests.Manual;

/// <summary>Readers paste the shell blocks at a prompt, which on a Mac is that of zsh.</summary>
public sealed class PastedCommandTests
{
    [Fact]
    public void No_shell_block_has_a_comment() =>
        AssertNoPageHas(PastedCommands.Comments, "zsh takes these comments for arguments. Move them into the text");

    [Fact]
    public void No_shell_block_has_an_unquoted_pattern_that_is_not_meant_for_files() =>
        AssertNoPageHas(PastedCommands.UnquotedPatterns, "zsh tries to expand these words. Put them in quotes");

    [Fact]
    public void No_shell_block_has_an_exclamation_mark_that_recalls_a_command() =>
        AssertNoPageHas(PastedCommands.HistoryReferences, "zsh looks these words up in its history. Put them in single quotes");

    [Theory]
    [InlineData("dotnet test   # the user's run", "# the user's run")]
    [InlineData("# first\nls", "# first")]
    [InlineData("ls;#all", "#all")]
    [InlineData("echo \"it's\" # one 'word'", "# one 'word'")]
    [InlineData("cat <<'END' # settings\n# kept\nEND", "# settings")]
    [InlineData("cat <<END\n# kept\nEND\nls # after", "# after")]
    [InlineData("echo 'a # b' \"c \\\" # d\" \\#", null)]
    [InlineData("curl -d '{\n # inside\n}'", null)]
    [InlineData("echo $# ${#list} ${name#n}", null)]
    [InlineData("open http://127.0.0.1:8081/#/data", null)]
    public void A_number_sign_is_a_comment_only_at_the_start_of_an_unquoted_word(string commands, string? comment) =>
        Assert.Equal(comment, PastedCommands.Comments(commands).SingleOrDefault());

    [Theory]
    [InlineData("curl http://n1/v1/books?limit=1", true)]
    [InlineData("curl http://[fd00::3]:8081", true)]
    [InlineData("curl $node/v1/books?limit=1", true)]
    [InlineData("restreplicas key create shop --collections=shop-*", true)]
    [InlineData("echo =name", true)]
    [InlineData("curl 'http://n1/v1/books?pages[gte]=1' \"$node/v1?.at=$before\"", false)]
    [InlineData("grep x data/n?.log balancer/*", false)]
    [InlineData("code=$?; [ a = b ]", false)]
    public void Wildcards_are_allowed_only_in_paths_and_quotes(string commands, bool isFound) =>
        Assert.Equal(isFound, PastedCommands.UnquotedPatterns(commands).Any());

    [Theory]
    [InlineData("echo \"it's done!now\"", true)]
    [InlineData("curl http://n1/a!b", true)]
    [InlineData("! test a != 'b!c' && wait $!", false)]
    public void An_exclamation_mark_before_a_word_needs_single_quotes(string commands, bool isFound) =>
        Assert.Equal(isFound, PastedCommands.HistoryReferences(commands).Any());

    private static void AssertNoPageHas(Func<string, IEnumerable<string>> find, string advice)
    {
        var blocks = ManualPage.All.SelectMany(page => page.ShellBlocks()).ToList();
        var found = blocks.SelectMany(block => find(block.Commands).Select(text => $"{block.Name}: {text}")).ToList();

        Assert.NotEmpty(blocks);
        Assert.True(found.Count == 0, $"{advice}:\n{string.Join('\n', found)}");
    }
}
