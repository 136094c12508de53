using RestReplicas.Api.Access;
using RestReplicas.Tests.Api.Access;

namespace RestReplicas.Tests.CommandLine;

/// <summary><c>key create</c>.</summary>
public sealed class KeyCommandTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void Key_create_prints_a_new_key_to_stdout_and_a_valid_keys_file_entry_to_stderr()
    {
        var (key, rest) = Run("create", "shop", "--scopes", "read,write", "--collections=orders,shop-*");

        Assert.Matches("^rr_shop_[A-Za-z0-9_-]{43}\n$", key);
        Assert.DoesNotContain(key.Trim(), rest, StringComparison.Ordinal);
        var entry = $"{{{rest[rest.IndexOf('"', StringComparison.Ordinal)..(rest.LastIndexOf('}') + 1)]}}}";
        var ring = RingOf(entry);
        Assert.Equal("shop", ring.Find(key.Trim())?.Name);
        Assert.Null(ring.Find(key.Trim()[..^1] + '!'));
        Assert.NotEqual(key, Run("create", "shop", "--scopes=read").Key);
    }

    [Fact]
    public void Repeating_key_create_for_a_name_in_a_keys_file_leaves_only_the_two_newest_keys_of_that_name_valid()
    {
        File.Delete(_file);
        var first = Run("create", "shop", "--scopes", "read", "--file", _file).Key.Trim();
        var other = Run("create", "other", "--scopes", "monitor", "--file", _file).Key.Trim();
        var second = Run("create", "shop", "--file", _file).Key.Trim();

        Assert.All([first, second, other], key => Assert.NotNull(RingOf(File.ReadAllText(_file)).Find(key)));
        var third = Run("create", "shop", "--file", _file).Key.Trim();
        var ring = RingOf(File.ReadAllText(_file));
        Assert.All([second, third, other], key => Assert.NotNull(ring.Find(key)));
        Assert.Null(ring.Find(first));
    }

    [Fact]
    public void The_third_key_of_a_name_is_created_with_a_warning_that_the_first_is_revoked()
    {
        File.Delete(_file);

        var notes = Enumerable.Range(0, 3).Select(_ => Run("create", "shop", "--scopes", "read", "--file", _file).Notes).ToList();

        Assert.Equal([false, false, true], notes.Select(note => note.Contains("the oldest key is revoked", StringComparison.Ordinal)));
        Assert.Contains($"key revoke shop --previous --file {ShellWord.Of(_file)}", notes[1], StringComparison.Ordinal);
    }

    /// <summary>Nodes read the members of an entry in any case.</summary>
    [Theory]
    [InlineData("Collections", "\"orders\"", null)]
    [InlineData("collections", "\"orders\"", null)]
    [InlineData("Collections", "null", "shop:Collections")]
    public void A_rotated_key_stays_limited_to_its_collections(string member, string collections, string? error)
    {
        File.WriteAllText(_file, $$"""{"shop": {"hash": "{{Keys.Hash(Keys.Of("shop"))}}", "scopes": "read", "{{member}}": {{collections}} } }""");
        if (error is not null)
        {
            Assert.Contains(error, Assert.Throws<StartupException>(() => Run("create", "shop", "--file", _file)).Message, StringComparison.Ordinal);
            return;
        }

        var next = Run("create", "shop", "--file", _file).Key.Trim();
        Assert.All([next, Keys.Of("shop")], key => Assert.Equal((true, false), (RingOf(File.ReadAllText(_file)).Find(key)!.Includes("orders"), RingOf(File.ReadAllText(_file)).Find(key)!.Includes("books"))));
    }

    [Theory]
    [InlineData("create", "argument 'NAME' missing .*create")]
    [InlineData("create Shop --scopes read", "key create NAME")]
    [InlineData("create shop", "^--scopes .* read,write")]
    [InlineData("create shop --scopes", "^--scopes ")]
    [InlineData("create shop --scopes reed", "shop:Scopes")]
    [InlineData("create shop --scopes=", "^--scopes ")]
    [InlineData("create shop --scopes read --collections=", "^--collections ")]
    [InlineData("create shop --scopes read --collections ,", "shop:Collections")]
    [InlineData("create shop --scope read", "'--scope'")]
    [InlineData("create shop --scopes read --file FILE", "JSON.*without --file")]
    [InlineData("create shop --scopes read --file /", "^/ .*Without --file")]
    public void Invalid_arguments_are_reported_and_leave_the_keys_file_unchanged(string arguments, string error)
    {
        File.WriteAllText(_file, "// a comment\n{}");
        var thrown = Assert.Throws<StartupException>(() => Run(arguments.Replace("FILE", _file, StringComparison.Ordinal).Split(' ')));
        Assert.Matches(error, thrown.Message);
        Assert.Equal("// a comment\n{}", File.ReadAllText(_file));
    }

    private static KeyRing RingOf(string file)
    {
        using var json = JsonDocument.Parse(file); // plain, for other readers
        var ring = new KeyRing();
        ring.Replace(KeysFile.Parse("the file", System.Text.Encoding.UTF8.GetBytes(file), new Dictionary<string, KeyOptions>()));
        return ring;
    }

    private static (string Key, string Notes) Run(params string[] arguments) => ServerCommands.Run(["key", .. arguments]);
}
