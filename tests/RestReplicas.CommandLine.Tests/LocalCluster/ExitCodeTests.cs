namespace RestReplicas.CommandLine.Tests.LocalCluster;

/// <summary>The commands have the exit codes that docs/reference/commands.md lists.</summary>
[Tier(Tier.Full)]
public sealed partial class ExitCodeTests
{
    private static readonly string Page = Read("docs/reference/commands.md");

    [Fact]
    public async Task Each_command_refuses_an_unknown_option_with_1_and_has_only_the_listed_further_codes()
    {
        var commands = Heading().Matches(Page).Select(heading => heading.Groups["command"].Value.Trim()).ToList();

        Assert.Contains("cluster deploy", commands);
        foreach (var command in commands)
        {
            await Cli.Output([.. Words(command), "--no-such-option"], code: 1);
            var listed = Row().Matches(Page).Where(row => row.Groups["commands"].Value.Split(", ").Contains($"`{command}`"));
            var special = (await SpecialCodes(command)).Except(["0", "1"]);
            Assert.Equal(listed.Select(row => row.Groups["code"].Value).Order(), special.Order());
        }
    }

    private static string Read(string path) => File.ReadAllText(Path.Combine(Programs.Repository, path));

    private static string[] Words(string command) => [.. Cli.Local, .. command.Split(' ', StringSplitOptions.RemoveEmptyEntries)];

    /// <summary>Returns the codes that the command's help names, or for a node, the code with which it halts.</summary>
    private static async Task<IEnumerable<string>> SpecialCodes(string command)
    {
        if (command == "serve")
        {
            return [HaltCode().Match(Read("src/RestReplicas/Replication/Node.Loop.cs")).Groups["code"].Value];
        }

        var help = await Cli.Output([.. Words(command), "--help"]);
        if (help.Contains("the exit codes are those of 'recover'", StringComparison.Ordinal))
        {
            return await SpecialCodes("recover");
        }

        return NamedCodes().Match(help).Groups["code"].Captures.Select(code => code.Value);
    }

    [GeneratedRegex("^## restreplicas(?<command>.*)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"^\| (?<code>\d+) \| (?<commands>`[^|]+`) \|", RegexOptions.Multiline)]
    private static partial Regex Row();

    [GeneratedRegex(@"[Ee]xit code(?:[^\d\n]+(?<code>\d+))+")]
    private static partial Regex NamedCodes();

    [GeneratedRegex(@"const int ExitCode = (?<code>\d+);")]
    private static partial Regex HaltCode();
}
