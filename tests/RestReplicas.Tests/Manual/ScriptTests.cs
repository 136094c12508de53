namespace RestReplicas.Tests.Manual;

/// <summary>Finds in a second what tests/release would find only at its end: scripts and pages that no longer fit.</summary>
public sealed class ScriptTests
{
    private readonly List<PageBlock> _blocks = [.. ManualPage.All.SelectMany(page => page.Blocks())];

    private readonly List<BlockReference> _references =
    [
        .. Directory.EnumerateFiles(ManualPage.InRepository("tests/e2e"), "*sh", SearchOption.AllDirectories)
            .SelectMany(script => BlockReference.InScript(File.ReadAllText(script))),
        .. File.ReadLines(ManualPage.InRepository("tests/e2e/not-run")).Select(BlockReference.InSkipListLine),
    ];

    [Fact]
    public void Every_docs_code_block_referenced_by_a_test_script_or_the_skip_list_exists()
    {
        var lost = _references.Where(reference => !_blocks.Exists(reference.RefersTo)).ToList();
        Assert.True(lost.Count == 0, $"No page has these blocks:\n{string.Join('\n', lost)}");
    }

    [Fact]
    public void Every_shell_block_in_the_docs_is_an_example_or_in_a_test_script_or_the_skip_list()
    {
        var commands = _blocks.Where(block => block.Language == "sh").ToList();
        var examples = ExampleTests.Pages.SelectMany(page => page.Examples()).Select(example => example.Block);
        var forgotten = commands.Except(examples).Where(block => !_references.Exists(reference => reference.RefersTo(block))).ToList();

        Assert.Contains(new PageBlock("README.md", "RestReplicas", 2, "sh"), commands);
        Assert.True(forgotten.Count == 0, $"Add these to a script in tests/e2e, or to not-run:\n{string.Join('\n', forgotten)}");
    }

    [Fact]
    public void Code_block_references_in_a_script_are_found_in_direct_calls_and_through_shell_functions()
    {
        const string Script = """
            # page docs/comment.md Comment
            page docs/a.md Plain >log
            [[ $(block docs/a.md "The user's" 3) == x ]]
            example() { page docs/b.md "$1" "$2"; }
            step "The example works"
            example 'Two words' 2
            example Loop $((n + 1))
            """;
        BlockReference[] expected =
        [
            new("docs/a.md", "Plain", 1),
            new("docs/a.md", "The user's", 3),
            new("docs/b.md", "Two words", 2),
            new("docs/b.md", "Loop", null),
        ];

        Assert.Equal(expected, BlockReference.InScript(Script));
    }
}
