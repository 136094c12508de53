using System.CommandLine;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.CommandLine.Parsing;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;
using RestReplicas.Operations.Import.Cells;
using RestReplicas.Operations.Import.Input;
using RestReplicas.Operations.Import.Tables;

namespace RestReplicas.Operations.Import;

/// <summary>The command <c>import</c> with its options.</summary>
internal static class ImportCommand
{
    private const string Formats = "It reads CSV, TSV, Excel workbooks (.xlsx), JSON and NDJSON.";

    private const string Examples = $"""
        Examples:
          restreplicas import products.csv --dry-run                                   shows how the file is read, and writes nothing
          restreplicas import products.csv --to http://127.0.0.1:8081 --collection products --id sku
          restreplicas import old.csv --encoding windows-1252 --decimal comma --to http://127.0.0.1:8081 --collection products
          restreplicas import backup.ndjson --to http://127.0.0.1:8081                 what 'export' wrote, with ids, indexes and schemas
          zcat log.ndjson.gz | restreplicas import - --to http://127.0.0.1:8081 --collection log

        {Formats} Repeating a command stores nothing twice, and resumes an interrupted import.
        Exit code: 0 if everything is stored, 2 if lines, indexes or schemas were refused or documents exist with other content, else 1.
        """;

    private static readonly Argument<string[]> Files =
        new("FILE") { Description = "Files to import; - is standard input", Arity = ArgumentArity.OneOrMore };

    private static readonly Option<Uri> Node = CommandOption.Url("--to", "A node of the cluster");

    private static readonly Option<string?> Collection =
        Text("--collection", "NAME", "The target collection; for an export of several collections, the one to import");

    private static readonly Option<string?> Id =
        Text("--id", "COLUMN", "The column, field or path (a.b) with the ids; by default _id, or a hash of the content");

    private static readonly Option<bool> Append = new("--append", "--keep-ids")
    {
        Description = "Do not ask whether an earlier release has imported these records under other ids",
    };

    private static readonly Option<bool> DryRun = Flag("--dry-run", "Show how the input is read, and the first documents; write nothing");
    private static readonly Option<bool> Replace = Flag("--replace", "Replace documents and schemas that exist with other content");
    private static readonly Option<bool> Strict = Flag("--strict", "Stop at the first broken line");
    private static readonly Option<string?> Encoding = Text("--encoding", "NAME", "The encoding, such as windows-1252, if it is not UTF-8");
    private static readonly Option<string?> Separator = Text("--separator", "CHAR", "The character that separates cells; 'tab' for tabs");
    private static readonly Option<string?> Sheet = Text("--sheet", "NAME", "The sheet of a workbook, if several have data");

    private static readonly Option<long?> Header =
        new("--header") { Description = "The line with the names of the columns", HelpName = "LINE" };

    private static readonly Option<string?> Columns = Text("--columns", "A,B,C", "The names of the columns, if the file has no header");
    private static readonly Option<string[]> Skip = Texts("--skip", "LINE", "The number of a line to skip, or 'none'; may be repeated");

    private static readonly Option<string[]> Missing =
        Texts("--missing", "TEXT", "A string that stands for a missing value, such as n/a; may be repeated");

    private static readonly Option<string[]> Types =
        Texts("--type", "COLUMN=KIND", "A column's type: text, number, boolean or date; may be repeated");

    private static readonly Option<string?> Dates =
        Choice("--dates", "The order of day and month in dates like 01/02/2024", "day-first", "month-first");

    private static readonly Option<string?> Decimal =
        Choice("--decimal", "The decimal separator: with point, 1.234 is a little more than 1; with comma, it is 1234", "point", "comma");

    private static readonly Option<bool> ShortLines = Flag("--short-lines", "Lines may end before the last columns");

    private static readonly Option<string?> Records =
        Text("--records", "FIELD", "The field or path (a.b) that has the records in JSON; 'none' if the file is one document");

    public static Command Create()
    {
        const string description = "Stores the records of CSV, TSV, Excel, JSON and NDJSON files as documents.";
        var command = new CommandWithExamples("import", description, Examples)
        {
            Files, Node, Collection, Id, DryRun, Replace, Append, Strict,
            Encoding, Separator, Sheet, Header, Columns, Skip, Missing, Types, Dates, Decimal, ShortLines, Records,
        };
        ClusterCredentials.AddOptions(command);
        command.SetAction(parsed => ImportRun.Run(Read(parsed)).GetAwaiter().GetResult());
        return command;
    }

    /// <exception cref="UserErrorException">No collection can have that name.</exception>
    public static string? CheckCollection(string? name)
    {
        if (name is not null && NameRules.CheckCollection(name) is not null)
        {
            throw new UserErrorException(
                $"'{name}' cannot be a collection: its name is a letter, then letters, digits, '_' or '-'; at most 64 characters.");
        }

        return name;
    }

    private static ImportOptions Read(ParseResult parsed)
    {
        var dryRun = parsed.GetValue(DryRun);
        if (parsed.GetValue(Node) is null && !dryRun && ClusterFolder.Current is null)
        {
            throw new UserErrorException("Name the cluster with --to, run this in its folder, or preview the import with --dry-run.");
        }

        var target = dryRun && parsed.GetValue(Node) is null ? null : ClusterTarget.Of(parsed, Node);
        return new(
            parsed.GetValue(Files)!,
            target?.ChooseNode().GetAwaiter().GetResult(),
            CheckCollection(parsed.GetValue(Collection)),
            ReadInputOptions(parsed),
            parsed.GetValue(Replace),
            parsed.GetValue(Strict),
            dryRun,
            target?.Credentials ?? ClusterCredentials.Of(parsed))
        {
            Append = parsed.GetValue(Append),
        };
    }

    private static InputOptions ReadInputOptions(ParseResult parsed)
    {
        var skip = parsed.GetValue(Skip) ?? [];
        return new()
        {
            Encoding = parsed.GetValue(Encoding),
            Separator = ParseSeparator(parsed.GetValue(Separator)),
            Sheet = parsed.GetValue(Sheet),
            Header = parsed.GetValue(Header),
            Columns = parsed.GetValue(Columns)?.Split(',', StringSplitOptions.TrimEntries),
            Skip = skip.Length == 0 ? null : skip.Where(s => s != "none").Select(ParseLine).ToHashSet(),
            Missing = (parsed.GetValue(Missing) ?? []).ToHashSet(),
            Types = (parsed.GetValue(Types) ?? []).Select(ParseType).DistinctBy(t => t.Key).ToDictionary(),
            Dates = parsed.GetValue(Dates) switch
            {
                "day-first" => DateReader.DayFirst,
                "month-first" => DateReader.MonthFirst,
                _ => null,
            },
            Decimal = parsed.GetValue(Decimal) switch
            {
                "point" => NumberReader.Point,
                "comma" => NumberReader.Comma,
                _ => null,
            },
            AllowShortLines = parsed.GetValue(ShortLines),
            Id = parsed.GetValue(Id),
            Records = parsed.GetValue(Records),
        };
    }

    private static char? ParseSeparator(string? text) => text switch
    {
        null => null,
        "tab" or "\\t" => '\t',
        [var one] when char.IsAscii(one) && !char.IsAsciiLetterOrDigit(one) && one != '"' => one,
        _ => throw new UserErrorException($"--separator takes one character, such as ';', or 'tab', not '{text}'."),
    };

    private static long ParseLine(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var line)
            ? line
            : throw new UserErrorException($"--skip takes the number of a line, or 'none', not '{text}'.");

    private static KeyValuePair<string, ColumnKind> ParseType(string text)
    {
        var equals = text.LastIndexOf('=');
        var kindName = text[(equals + 1)..];
        if (equals > 0 && Enum.TryParse<ColumnKind>(kindName, ignoreCase: true, out var kind) && !char.IsAsciiDigit(kindName[0]))
        {
            return new(text[..equals], kind);
        }

        throw new UserErrorException($"--type takes COLUMN=KIND, not '{text}'. A kind is text, number, boolean or date.");
    }

    private static Option<bool> Flag(string name, string description) => new(name) { Description = description };

    private static Option<string?> Text(string name, string unit, string description) =>
        new(name) { Description = description, HelpName = unit };

    private static Option<string[]> Texts(string name, string unit, string description) =>
        new(name) { Description = description, HelpName = unit };

    private static Option<string?> Choice(string name, string description, params string[] values) =>
        new Option<string?>(name) { Description = description, HelpName = string.Join('|', values) }.AcceptOnlyFromAmong(values);
}
