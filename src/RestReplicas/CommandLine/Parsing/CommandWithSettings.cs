using System.CommandLine;
using System.CommandLine.Parsing;

namespace RestReplicas.CommandLine.Parsing;

/// <summary>
/// A command that also takes a node's settings, as <c>--Section:Key=value</c>. It handles signals itself, so its action must be
/// synchronous: System.CommandLine takes the signals for asynchronous actions.
/// </summary>
internal sealed class CommandWithSettings : CommandWithExamples
{
    public CommandWithSettings(string name, string description, string examples)
        : base(name, description, examples)
    {
        ReadsResponseFiles = false;
        TreatUnmatchedTokensAsErrors = false;
        Validators.Add(RefuseOptionsBeforeName);
    }

    /// <summary>Whether the action reports the arguments that are not settings, together with the errors in the settings.</summary>
    public bool ReportsUnknownArguments { get; init; }

    public static bool IsSetting(string argument) =>
        argument.StartsWith("--", StringComparison.Ordinal) && argument.Split('=')[0].Contains(':', StringComparison.Ordinal);

    /// <summary>Turns <c>--Section:Key value</c> into one argument, so that the parser cannot take the value for an option.</summary>
    public List<string> JoinSettings(IEnumerable<string> arguments)
    {
        var joined = new List<string>();
        foreach (var argument in arguments)
        {
            var followsKey = joined is [.., var last] && IsSettingWithoutValue(last);
            var isOption = argument.StartsWith("--", StringComparison.Ordinal) || argument is "-h" or "-?";
            if (followsKey && !isOption)
            {
                joined[^1] += $"={argument}";
            }
            else
            {
                joined.Add(argument);
            }
        }

        return joined;
    }

    /// <summary>Returns the first argument that is neither an option nor a setting with a value; null if there is none to report.</summary>
    public string? FindUnknownArgument(ParseResult parsed) => ReportsUnknownArguments
        ? null
        : parsed.UnmatchedTokens.FirstOrDefault(argument => !IsSetting(argument) || !argument.Contains('=', StringComparison.Ordinal));

    /// <summary>System.CommandLine also reads <c>--data:DIR</c> as an option with its value.</summary>
    private bool IsSettingWithoutValue(string argument) =>
        IsSetting(argument)
        && !argument.Contains('=', StringComparison.Ordinal)
        && !Options.Any(option => option.Name == argument.Split(':')[0]);

    /// <summary>In <c>restreplicas --data DIR recover</c>, the option is the local cluster's, and would be ignored.</summary>
    private static void RefuseOptionsBeforeName(CommandResult command)
    {
        var root = (CommandResult)command.Parent!;
        if (root.Children.OfType<OptionResult>().FirstOrDefault(option => !option.Implicit) is { } misplaced)
        {
            command.AddError($"{misplaced.Option.Name} would be ignored here. Write '{command.Command.Name}' first, then its options");
        }
    }
}
