using RestReplicas.CommandLine.Parsing;
using RestReplicas.Local;
using RestReplicas.Tests.Manual.Reference;

namespace RestReplicas.Tests.CommandLine;

public sealed class HelpTests
{
    [Fact]
    public void Each_command_has_examples_of_itself_and_shares_them_with_no_other()
    {
        var commands = CommandsPage.Walk("restreplicas", ToolCommand.CreateRootCommand())
            .Where(found => found.Command.Subcommands.Count == 0)
            .Select(found => (found.Name, Assert.IsAssignableFrom<CommandWithExamples>(found.Command).Examples))
            .ToList();

        Assert.All(commands, command => Assert.Contains(command.Name["restreplicas".Length..], command.Examples, StringComparison.Ordinal));
        Assert.Distinct(commands.Select(command => command.Examples));
    }
}
