using System.CommandLine;
using System.CommandLine.Help;
using RestReplicas.CommandLine.Parsing;
using RestReplicas.Local;
using Command = System.CommandLine.Command;

namespace RestReplicas.Tests.Manual.Reference;

/// <summary>Makes the reference of the commands from the tool's command tree, which also gives their <c>--help</c>.</summary>
internal static class CommandsPage
{
    private const string Page = "docs/reference/commands.md";

    public static GeneratedPage Generate()
    {
        var commands = Walk("restreplicas", ToolCommand.CreateRootCommand()).Where(found => found.Command.Action is not null).ToList();
        var text = new MarkdownText();
        var mentions = new FirstMentions();
        text.AddTable(["command", "what it does"], commands.Select(found => ToRow(found.Name, found.Command)));
        foreach (var (name, command) in commands)
        {
            AddCommand(text, mentions, name, command);
            text.AddCode("text", ExamplesOf(command));
        }

        return GeneratedPage.Within(Page, text);
    }

    public static IEnumerable<(string Name, Command Command)> Walk(string name, Command command) =>
        command.Subcommands.Where(below => !below.Hidden).SelectMany(below => Walk($"{name} {below.Name}", below)).Prepend((name, command));

    private static string[] ToRow(string name, Command command)
    {
        var firstSentence = command.Description!.ReplaceLineEndings(" ").Split(". ")[0].TrimEnd('.');
        return [$"[`{name}`](#{MarkdownText.AnchorOf(name)})", $"{MarkdownText.Escape(firstSentence)}."];
    }

    private static void AddCommand(MarkdownText text, FirstMentions mentions, string name, Command command)
    {
        var arguments = command.Arguments.Where(argument => !argument.Hidden).ToList();
        var options = command.Options.Where(option => option is not (HelpOption or VersionOption) && !option.Hidden).ToList();
        List<string> usage = [name, .. arguments.Select(UsageOf)];
        usage.AddRange(options is [] ? [] : ["[options]"]);
        usage.AddRange(command is CommandWithSettings ? ["[--Section:Key=value ...]"] : []);

        text.Add($"## {name}");
        text.Add(MarkdownText.Escape(command.Description!));
        text.AddCode("text", string.Join(' ', usage));
        var rows = arguments.Select(ToRow).Concat(options.Select(ToRow));
        mentions.AddTable(text, "options", ["argument or option", "default", "meaning"], rows, Page, name);
    }

    private static string ExamplesOf(Command command) => (command is CommandWithExamples own ? own.Examples : ToolCommand.Examples)
        .Replace(AppContext.BaseDirectory, "PROGRAM_FOLDER/", StringComparison.Ordinal);

    private static string UsageOf(Argument argument)
    {
        var usage = argument.Arity.MaximumNumberOfValues > 1 ? $"{argument.Name} ..." : argument.Name;
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{usage}]" : usage;
    }

    private static string[] ToRow(Argument argument) =>
        [$"`{argument.Name}`", DescribeDefault(argument.HasDefaultValue ? argument.GetDefaultValue() : null), MeaningOf(argument)];

    private static string[] ToRow(Option option)
    {
        var value = option.ValueType == typeof(bool) ? "" : $" {option.HelpName ?? ChoicesOf(option)}";
        var names = string.Join(", ", option.Aliases.Prepend(option.Name).Select(name => $"`{name}{value}`"));
        var defaultValue = DescribeDefault(option.HasDefaultValue ? option.GetDefaultValue() : null);
        return [names, option.Required ? "required" : defaultValue, MeaningOf(option)];
    }

    private static string ChoicesOf(Option option)
    {
        var choices = option.GetCompletions(System.CommandLine.Completions.CompletionContext.Empty).Select(choice => choice.Label);
        return string.Join('|', choices.DefaultIfEmpty("VALUE"));
    }

    private static string DescribeDefault(object? value) =>
        value is null or false or Array { Length: 0 } ? "" : string.Create(CultureInfo.InvariantCulture, $"`{value}`");

    private static string MeaningOf(Symbol symbol) =>
        MarkdownText.Escape(symbol.Description ?? throw new InvalidOperationException($"{symbol.Name} needs a description."));
}
