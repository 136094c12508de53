using Microsoft.Data.Sqlite;

namespace RestReplicas.Local.Export;

/// <summary>Reads one state of a cluster, and writes it.</summary>
/// <param name="since">The position of an earlier export, to write only the changes since then; null for all documents.</param>
/// <param name="at">A time or a position of the past, in the format of the nodes; null for the present.</param>
internal sealed class ExportRun(Uri node, string? collection, ExportFormat format, string? output, ClusterConnection connection, string? since = null, string? at = null)
{
    /// <returns>The exit code.</returns>
    public async Task<int> Run()
    {
        if (format == ExportFormat.Xlsx && output is null && !Console.IsOutputRedirected)
        {
            throw new UserErrorException("A terminal cannot show a workbook. Name a file with --output.");
        }

        if (format is ExportFormat.Csv or ExportFormat.Xlsx && since is not null)
        {
            throw new UserErrorException("A table cannot say what was deleted. With --since, use --format ndjson, json or postgresql.");
        }

        if (at is not null && since is not null)
        {
            throw new UserErrorException("--at exports an earlier state, and --since the changes up to now. Use one of them.");
        }

        try
        {
            using var file = new OutputFile(output);
            using var store = await connection.Open(node, CancellationToken.None);
            using var state = new ConsistentState();
            var reader = new StateReader(store, collection, state, since, at);
            var reading = reader.ReadAll();
            await ProgressBar.Show("Exporting", () => reader.Expected, () => reader.Read, reading);
            var collections = await reader.CountDocuments();
            if (format is ExportFormat.Csv or ExportFormat.Xlsx && collections.Count > 1)
            {
                throw new UserErrorException($"A table holds one collection. Choose it with --collection: {string.Join(", ", collections.Keys)}.");
            }

            var indexes = await reader.ReadIndexes(collections.Keys);
            var count = ExportWriter.Write(file.Content, format, () => state.Read(withDeleted: since is not null), indexes, namesCollections: collection is null, ProgressBar.Say, areChanges: since is not null);
            file.Complete();
            await Console.Error.WriteLineAsync(since is null
                ? $"{count:N0} documents, as they were at {(at is null ? "position " : "")}{await reading}."
                : $"{count:N0} changes and deletions up to position {await reading}. There are {collections.Values.Sum():N0} documents now.");
            return 0;
        }
        catch (SqliteException error)
        {
            throw new UserErrorException($"The documents cannot be stored in a temporary file: {error.Message} Set TMPDIR to a folder with more space.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new UserErrorException($"{output ?? "Standard output"} cannot be written: {error.Message}");
        }
    }
}
