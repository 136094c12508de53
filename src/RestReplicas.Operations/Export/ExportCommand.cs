using System.CommandLine;
using RestReplicas.CommandLine.Parsing;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;
using RestReplicas.Operations.Import;

namespace RestReplicas.Operations.Export;

/// <summary>The command <c>export</c> with its options.</summary>
internal static class ExportCommand
{
    private const string EarlierState = "an earlier state (UTC, or with an offset)";

    private const string Examples = $$$"""
        Examples:
          restreplicas export --from http://127.0.0.1:8081 --output backup.ndjson                            all collections
          restreplicas export --from http://127.0.0.1:8081 --collection books --output books.xlsx            for spreadsheets
          restreplicas export --from http://127.0.0.1:8081 --collection books | gzip > books.ndjson.gz
          restreplicas export --from http://127.0.0.1:8081 --collection books --where '{"pages":{"$lt":100}}'
          restreplicas export --from http://127.0.0.1:8081 --since 7.48213 --output changes.ndjson           what changed since an export
          restreplicas export --from http://127.0.0.1:8081 --at 2026-12-22T18:27 --output then.ndjson        {{{EarlierState}}}
          restreplicas export --from http://127.0.0.1:8081 --format postgresql | psql shop                   a table for each collection

        The export is one consistent state, even while clients write. 'import' reads it. Tables have no indexes and schemas.
        A key needs the scope 'read'.
        """;

    private static readonly Option<Uri> Node = CommandOption.Url("--from", "A node of the cluster");
    private static readonly Option<string?> Collection = new("--collection") { Description = "Only this collection", HelpName = "NAME" };

    private static readonly Option<ExportFormat?> Format = new("--format")
    {
        Description = "One JSON object per line (ndjson), a JSON array (json), a table (csv), a workbook (xlsx) "
            + "or a psql script (postgresql); by default ndjson, unless the file ends in .json, .csv or .xlsx",
        HelpName = "ndjson|csv|xlsx|json|postgresql",
        CustomParser = result =>
        {
            if (!Enum.TryParse<ExportFormat>(result.Tokens[0].Value, ignoreCase: true, out var format) || !Enum.IsDefined(format))
            {
                result.AddError($"--format takes ndjson, csv, xlsx, json or postgresql, not '{result.Tokens[0].Value}'");
            }

            return format;
        },
    };

    private static readonly Option<string?> Since = new("--since")
    {
        Description = "Only the changes and deletions after this position, which an earlier export printed",
        HelpName = "POSITION",
    };

    private static readonly Option<string?> At = new("--at")
    {
        Description = "The documents as they were at this time, if the cluster still has that state",
        HelpName = "TIME",
    };

    private static readonly Option<string?> Where = new("--where")
    {
        Description = "Only the documents that match this filter in JSON, as 'where' of _find",
        HelpName = "JSON",
    };

    private static readonly Option<string?> Output = new("--output")
    {
        Description = "The file to write; by default, standard output",
        HelpName = "FILE",
    };

    public static Command Create()
    {
        const string description = "Writes the documents of a cluster into a file, as they are at one point in time.";
        var command = new CommandWithExamples("export", description, Examples) { Node, Collection, Where, Since, At, Format, Output };
        ClusterCredentials.AddOptions(command);
        command.SetAction(parsed => CreateRun(parsed, ClusterTarget.Of(parsed, Node)).Run().GetAwaiter().GetResult());
        return command;
    }

    private static ExportRun CreateRun(ParseResult parsed, ClusterTarget target) => new(
        target.ChooseNode().GetAwaiter().GetResult(),
        ImportCommand.CheckCollection(parsed.GetValue(Collection)),
        parsed.GetValue(Format) ?? FormatOf(parsed.GetValue(Output)),
        parsed.GetValue(Output),
        target.Credentials,
        parsed.GetValue(Since),
        parsed.GetValue(At),
        parsed.GetValue(Where) is { } where ? ExportFilter.Parse(where) : null);

    private static ExportFormat FormatOf(string? output) => Path.GetExtension(output)?.ToUpperInvariant() switch
    {
        ".JSON" => ExportFormat.Json,
        ".CSV" => ExportFormat.Csv,
        ".XLSX" => ExportFormat.Xlsx,
        _ => ExportFormat.Ndjson,
    };
}
