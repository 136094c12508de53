using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace RestReplicas.CommandLine.Parsing;

/// <summary>Prints a command's help and its examples, with the command by which the user runs the program.</summary>
/// <param name="generalExamples">The examples of the root command.</param>
internal sealed partial class HelpWithExamples(string program, string generalExamples) : SynchronousCommandLineAction
{
    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        var output = parseResult.InvocationConfiguration.Output;
        using var text = new StringWriter();
        parseResult.InvocationConfiguration.Output = text;
        var command = parseResult.CommandResult.Command;
        command.TreatUnmatchedTokensAsErrors = true; // otherwise the help calls settings "additional arguments"
        var code = new HelpAction().Invoke(parseResult);
        var usage = text.ToString().Replace($"\n  {RootCommand.ExecutableName} ", $"\n  {program} ", StringComparison.Ordinal);
        if (command is CommandWithSettings)
        {
            usage = usage.Replace("[options]", "[options] [--Section:Key=value ...]", StringComparison.Ordinal);
        }

        var examples = (command as CommandWithExamples)?.Examples ?? generalExamples;
        output.WriteLine(usage.TrimEnd());
        output.WriteLine();
        output.WriteLine(ExampleStart().Replace(examples, program));
        return code;
    }

    /// <summary>Matches <c>restreplicas</c> at the start of an indented line, or after a pipe.</summary>
    [GeneratedRegex("(?<=^ +|\\| )restreplicas(?= )", RegexOptions.Multiline)]
    private static partial Regex ExampleStart();
}
