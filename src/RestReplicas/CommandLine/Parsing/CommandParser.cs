using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.CommandLine.Parsing;

/// <summary>Parses the command lines of the server and of the tool, and explains what is wrong with one.</summary>
internal static partial class CommandParser
{
    /// <summary>Throws <see cref="StartupException"/> at the first error.</summary>
    public static ParseResult Parse(RootCommand root, string[] args)
    {
        var arguments = Prepare(root, args);
        var parsed = root.Parse(arguments, new ParserConfiguration { EnablePosixBundling = false, ResponseFileTokenReplacer = null });
        var readsFiles = parsed.CommandResult.Command is not CommandWithExamples { ReadsResponseFiles: false };
        if (readsFiles && arguments.Exists(argument => argument.StartsWith('@')))
        {
            parsed = root.Parse(arguments);
        }

        if (parsed.Action is SynchronousCommandLineAction { ClearsParseErrors: true })
        {
            return parsed; // the help, or the version
        }

        var error = FindMissingValue(parsed, arguments) ?? FindOtherError(parsed);
        return error is null ? parsed : throw new StartupException($"{error} --help shows the options.");
    }

    private static List<string> Prepare(RootCommand root, string[] args)
    {
        var command = root.Subcommands.FirstOrDefault(command => command.Name == args.FirstOrDefault());
        return command switch
        {
            CommandWithSettings withSettings => withSettings.JoinSettings(args),
            { Action: null } when args.Length == 1 => [.. args, "--help"],
            _ => [.. args],
        };
    }

    /// <summary>
    /// In <c>--data $EMPTY --dry-run</c>, System.CommandLine takes the flag as the value, so that the command would run without the flag.
    /// </summary>
    private static string? FindMissingValue(ParseResult parsed, List<string> arguments)
    {
        var needValues =
            GivenOptions(parsed).Where(option => option.Arity.MinimumNumberOfValues > 0).Select(option => option.Name).ToList();
        foreach (var (index, token) in parsed.Tokens.Index())
        {
            if (token.Type != TokenType.Option || !needValues.Contains(token.Value))
            {
                continue;
            }

            // After --data=$EMPTY, System.CommandLine takes the next argument, too.
            var isEmpty = arguments.Contains($"{token.Value}=");
            if (isEmpty || parsed.Tokens.ElementAtOrDefault(index + 1) is not { Type: TokenType.Argument, Value: var value })
            {
                return $"{token.Value} needs a value. Nothing was done.";
            }

            var isAttached = arguments.Contains($"{token.Value}={value}") || arguments.Contains($"{token.Value}:{value}");
            if (!isAttached && OptionName().Match(value) is { Success: true } next)
            {
                return $"{token.Value} needs a value, but the option {next.Value} follows it. Nothing was done. "
                    + "If that is the value, attach it with '='.";
            }
        }

        return null;
    }

    private static IEnumerable<Option> GivenOptions(ParseResult parsed)
    {
        for (var command = parsed.CommandResult; command is not null; command = command.Parent as CommandResult)
        {
            foreach (var given in command.Children.OfType<OptionResult>())
            {
                yield return given.Option;
            }
        }
    }

    private static string? FindOtherError(ParseResult parsed)
    {
        if (parsed.CommandResult.Command is CommandWithSettings command && command.FindUnknownArgument(parsed) is { } unknown)
        {
            return CommandWithSettings.IsSetting(unknown)
                ? $"{unknown} needs a value. Nothing was done."
                : $"{command.Name} does not expect '{unknown}' here.{SuggestName(parsed, unknown)}";
        }

        if (parsed.Errors is not [var error, ..])
        {
            return null;
        }

        var suggestion = parsed.UnmatchedTokens is [var unmatched, ..] ? SuggestName(parsed, unmatched) : "";
        return $"{error.Message.TrimEnd('.')}.{suggestion}";
    }

    /// <summary>Returns a sentence that suggests the name most similar to an unknown argument; empty if no name is similar.</summary>
    private static string SuggestName(ParseResult parsed, string unknown)
    {
        var command = parsed.CommandResult.Command;
        var inherited = parsed.RootCommandResult.Command.Options.Where(option => option.Recursive);
        var symbols = command.Subcommands.Concat<Symbol>(command.Options.Union(inherited));
        var names = symbols.Where(symbol => !symbol.Hidden && symbol.Name != unknown).Select(symbol => symbol.Name);
        return SpellingSuggestion.Suggest(unknown.Split('=')[0], names, " Did you mean {0}?");
    }

    /// <summary>Matches <c>-h</c>, <c>--dry-run</c> and <c>--Node:Name</c>, but not values such as <c>-1</c> and <c>--NA--</c>.</summary>
    [GeneratedRegex(@"^(-[h?]|--[A-Za-z]([\w:.-]*\w)?)(?==|$)")]
    private static partial Regex OptionName();
}
