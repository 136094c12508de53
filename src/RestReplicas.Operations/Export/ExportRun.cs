using Microsoft.Data.Sqlite;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;
using RestReplicas.Storage.Files;

namespace RestReplicas.Operations.Export;

/// <summary>Reads one state of a cluster, and writes it.</summary>
/// <param name="since">The position of an earlier export, to write only the changes since then; null for all documents.</param>
/// <param name="at">A time or a position in the history, in the format of the nodes; null for the present.</param>
/// <param name="filter">Selects the documents; null for all.</param>
internal sealed class ExportRun(
    Uri node,
    string? collection,
    ExportFormat format,
    string? output,
    ClusterCredentials credentials,
    string? since = null,
    string? at = null,
    ExportFilter? filter = null)
{
    private bool IsTable => format is ExportFormat.Csv or ExportFormat.Xlsx;

    /// <returns>The exit code.</returns>
    public async Task<int> Run()
    {
        Validate();
        try
        {
            await Export();
            return 0;
        }
        catch (SqliteException error)
        {
            throw new UserErrorException(
                $"The documents cannot be stored in a temporary file: {error.Message} Set TMPDIR to a folder with more space.");
        }
        catch (DirectorySyncException error)
        {
            throw new UserErrorException(error.Message);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new UserErrorException($"{output ?? "Standard output"} cannot be written: {error.Message}");
        }
    }

    private void Validate()
    {
        if (format == ExportFormat.Xlsx && output is null && !Console.IsOutputRedirected)
        {
            throw new UserErrorException("A terminal cannot show a workbook. Name a file with --output.");
        }

        if (IsTable && since is not null)
        {
            throw new UserErrorException("A table cannot say what was deleted. With --since, use --format ndjson, json or postgresql.");
        }

        if (at is not null && since is not null)
        {
            throw new UserErrorException("--at exports an earlier state, and --since the changes up to now. Use one of them.");
        }

        if (filter is not null && since is not null)
        {
            throw new UserErrorException("--since exports all changes and deletions, so it takes no --where. Use one of them.");
        }

        if (filter is { UsesSchema: true } && at is null)
        {
            throw new UserErrorException("--where takes .valid only with --at, because the schema may change during the export.");
        }
    }

    private async Task Export()
    {
        using var file = new OutputFile(output);
        using var store = await credentials.Open(node, CancellationToken.None);
        using var state = new ConsistentState();
        var reader = new StateReader(store, collection, state, since, at, filter);
        var reading = reader.ReadAll();
        await ProgressBar.Show("Exporting", () => reader.Expected, () => reader.Read, reading);
        var collections = await reader.CountDocuments();
        if (IsTable && collections.Count > 1)
        {
            var names = string.Join(", ", collections.Keys);
            throw new UserErrorException($"A table holds one collection. Choose it with --collection: {names}.");
        }

        var definitions = await reader.ReadDefinitions(collections.Keys);
        var areChanges = since is not null;
        var count = ExportWriter.Write(
            file.Content,
            format,
            documents: () => state.Read(withDeleted: areChanges),
            definitions,
            namesCollections: collection is null,
            warn: ProgressBar.Say,
            areChanges);
        file.Complete();

        var position = await reading;
        var stateName = reader.EarlierState ?? position;
        var when = Protocol.Position.TryParse(stateName, out _) ? $"position {stateName}" : stateName;
        await Console.Error.WriteLineAsync(areChanges
            ? $"{count:N0} changes and deletions up to position {position}. There are {collections.Values.Sum():N0} documents now."
            : $"{count:N0} documents, as they were at {when}.");
    }
}
