namespace RestReplicas.CommandLine.Tests.LocalCluster;

/// <summary>docs/reference/commands.md has the commands and exit codes that the program has.</summary>
[Tier(Tier.Full)]
public sealed partial class CommandPageTests
{
    /// <summary>The exit codes by the words after <c>restreplicas</c>.</summary>
    private static readonly Dictionary<string, string[]> Documented = Row().Matches(Read("docs/reference/commands.md"))
        .ToDictionary(row => row.Groups["command"].Value.Trim(), row => row.Groups["codes"].Value.Split(", "));

    [Fact]
    public async Task The_commands_page_lists_the_same_commands_as_the_help()
    {
        var help = await Cli.Output([.. Cli.Local, "--help"]);
        var list = help.Split("Commands:")[1].Split("Examples:")[0];
        var commands = ListedCommand().Matches(list).Select(match => match.Groups["name"].Value).Append("");

        Assert.Equal(commands.Order(), Documented.Keys.Select(command => command.Split(' ')[0]).Distinct().Order());
    }

    [Fact]
    public async Task Each_command_has_the_exit_codes_that_the_commands_page_lists()
    {
        foreach (var (command, documented) in Documented)
        {
            await Cli.Output([.. Words(command), "--no-such-option"], code: 1);
            var special = await SpecialCodes(command);
            Assert.Equal(documented.Order(), special.Union(["0", "1"]).Order());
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

    [GeneratedRegex(@"^\| `restreplicas(?<command>[a-z -]*)` \|.*\| (?<codes>[\d, ]+) \|$", RegexOptions.Multiline)]
    private static partial Regex Row();

    [GeneratedRegex("^  (?<name>[a-z]+) ", RegexOptions.Multiline)]
    private static partial Regex ListedCommand();

    [GeneratedRegex(@"[Ee]xit code(?:[^\d\n]+(?<code>\d+))+")]
    private static partial Regex NamedCodes();

    [GeneratedRegex(@"const int ExitCode = (?<code>\d+);")]
    private static partial Regex HaltCode();
}
