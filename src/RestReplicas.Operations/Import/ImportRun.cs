using RestReplicas.Client;
using RestReplicas.Configuration;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Definitions;
using RestReplicas.Operations.Import.Input;
using RestReplicas.Operations.Import.Sending;

namespace RestReplicas.Operations.Import;

/// <summary>
/// Detects the formats of the files, and stores their documents. After an interruption, the same command reads the files from the
/// beginning, because an id depends on equal records before it, and stores the missing documents.
/// </summary>
internal sealed class ImportRun(ImportOptions options, IReadOnlyList<ImportInput> inputs, DocumentPreparer preparer)
{
    /// <summary>
    /// The maximum number of batches in progress. The cluster answers several batches at the same time. Unless more are in progress, it is
    /// then idle while the next batches are read from the file.
    /// </summary>
    private const int MaxBatches = 12;

    private const int ShownDocuments = 10;
    private const int NotAllStored = 2;

    /// <summary>How long requests in progress may take after Ctrl-C.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<(string Collection, string Id), bool> _underWay = [];
    private volatile bool _isInterrupted;

    private string Notes => string.Concat(preparer.Summarize().Concat(inputs.SelectMany(i => i.Warnings)).Select(note => $"\n{note}"));

    private string Deletion => DeletionOf($"{options.Collection}?all=true&keep=indexes");

    /// <returns>The exit code.</returns>
    public static async Task<int> Run(ImportOptions options)
    {
        // Step 1 of "The life of an import" (docs/contribute/client-and-tool-internals.md).
        // Connect before the files are read, which may take minutes.
        using var store = options.DryRun ? null : await options.Credentials.Open(options.Node!, CancellationToken.None);
        var files = options.Files.Select(path => new InputFile(path)).ToList();
        try
        {
            var inputs = new List<ImportInput>();
            foreach (var file in files)
            {
                var records = RecordSources.Recognise(file, options.Read);
                inputs.Add(new ImportInput(file, records, options.Collection));
                var encoding = file.Encoding is null ? "" : $"{file.Encoding}, ";
                ProgressBar.Say($"{file.Name}: {encoding}{records.Description}");
            }

            using var preparer = new DocumentPreparer(options);
            var run = new ImportRun(options, inputs, preparer);
            return store is null ? run.Show() : await run.Store(store);
        }
        finally
        {
            files.ForEach(file => file.Dispose());
        }
    }

    /// <summary>Prints the first documents, and reads the rest for broken lines.</summary>
    private int Show()
    {
        var documents = 0L;
        var broken = 0L;
        using var output = Console.OpenStandardOutput();
        foreach (var (file, entry) in Entries())
        {
            if (entry is InputEntry.Broken fault)
            {
                ImportReport.Show(++broken, $"{file.Name}: line {fault.Line}: {fault.Reason}");
            }
            else if (entry is InputEntry.Document document)
            {
                var id = preparer.Prepare(file.Name, document, document.Collection ?? options.Collection ?? "").Id;
                if (documents++ < ShownDocuments)
                {
                    var start = Encoding.UTF8.GetBytes($$"""{"id":"{{id}}","document":""");
                    var body = document.Body.IsEmpty ? "null"u8 : Printable.Json(document.Body).Span;
                    output.Write([.. start, .. body, .. "}\n"u8]);
                }
            }
        }

        var shown = documents > ShownDocuments ? $", of which the first {ShownDocuments} are shown" : "";
        var summary = $"{documents:N0} documents{shown}; {broken:N0} lines are broken. Nothing was written.";
        ProgressBar.Say(summary + Notes + preparer.Suggestion.Show(toDelete: null));
        return broken > 0 ? NotAllStored : 0;
    }

    private async Task<int> Store(ReplicaStore store)
    {
        using var stop = new CancellationTokenSource();
        using var interrupt = StopOn(PosixSignal.SIGINT);
        using var terminate = StopOn(PosixSignal.SIGTERM);
        using var report = new ImportReport();
        var definitions = new DefinitionSender(store, options.Replace, report, stop.Token);
        try
        {
            var sending = Task.Run(() => Send(store, definitions, report, stop.Token));
            await ProgressBar.Show("Importing", () => inputs.Sum(i => i.Records.Count), () => report.Done, sending);
            await definitions.SendRest();
        }
        catch (Exception error) when (error is UserErrorException or ReplicaStoreException or OperationCanceledException
            or IOException or UnauthorizedAccessException)
        {
            var reason = error is OperationCanceledException ? "Interrupted." : error.Message;
            var progress = report.Done == 0 ? "" : $"\n{report.Summary}\nIt is not finished. The same command stores the rest.";
            throw new UserErrorException(reason + progress);
        }

        ProgressBar.Say(report.Summary + Notes + (report.HasStored ? preparer.Suggestion.Show(Deletion) : ""));
        foreach (var collection in report.RefusedBySchema.Intersect(definitions.WithSchema))
        {
            ProgressBar.Say(
                $"{collection} had a schema before this import. To store the documents as they are, delete the schema, and run the same "
                + $"command again, which defines the input's schema at its end:\n  {DeletionOf($"{collection}/{Definition.SchemaName}")}");
        }

        return report.IsComplete ? 0 : NotAllStored;

        // The first signal ends the import gracefully, the second immediately.
        PosixSignalRegistration StopOn(PosixSignal signal) => PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = !_isInterrupted;
            _isInterrupted = true;
            stop.CancelAfter(StopTimeout);
        });
    }

    private string DeletionOf(string path) =>
        $"{ShellSyntax.Current.Curl} -L -X DELETE {ShellWord.Quoted($"{options.Node!.AbsoluteUri.TrimEnd('/')}/v1/{path}")}";

    private async Task Send(ReplicaStore store, DefinitionSender definitions, ImportReport report, CancellationToken stop)
    {
        if (options.Collection is { } name)
        {
            await new EarlierImport(store.Collection<ReadOnlyMemory<byte>>(name), Deletion, stop).Check(Documents(), options);
        }

        var postponed = new PostponedDocuments(report);
        var sender = new BatchSender(store, options.Replace, report, options.Replace ? postponed.Add : report.PutAside, stop);
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = MaxBatches };
        await Parallel.ForEachAsync(Batches(definitions, report), parallel, async (batch, _) =>
        {
            try
            {
                batch.ForEach(postponed.Supersede);
                await sender.Send(batch);
            }
            finally
            {
                batch.ForEach(d => _underWay.TryRemove(d.Key, out var _));
            }
        });
        if (_isInterrupted)
        {
            throw new OperationCanceledException();
        }

        // Step 9 of "The life of an import" (docs/contribute/client-and-tool-internals.md):
        // what a constraint has refused may be accepted now.
        var withNewSchema = await definitions.ReplaceSchemas();
        var again = postponed.Take(refusal => !refusal.IsBySchema || withNewSchema.Contains(refusal.Document.Collection));
        await Parallel.ForEachAsync(BatchSender.Split(again), parallel, async (batch, _) => await sender.Send(batch));

        // Only a holder among these documents can still free its value.
        var keys = again.Select(document => document.Key).ToHashSet();
        var exchanging = postponed.Take(refusal => refusal.Holder is { } holder && keys.Contains(holder));
        var lastSender = new BatchSender(store, options.Replace, report, report.PutAside, stop);
        await new ExchangeWriter(lastSender, report, exchanging).WriteAll();
    }

    /// <summary>Returns the documents of the input in batches. Also handles its other entries: definitions and broken lines.</summary>
    private async IAsyncEnumerable<List<Outgoing>> Batches(DefinitionSender definitions, ImportReport report)
    {
        var batch = new List<Outgoing>();
        var bytes = 0L;
        foreach (var (file, entry) in Entries().TakeWhile(_ => !_isInterrupted))
        {
            switch (entry)
            {
                case InputEntry.Defined { Definition: Definition.Removal removal } when !options.Replace:
                    throw new UserErrorException($"{file.Name}: line {entry.Line} deletes the {removal.Title}, which needs --replace.");
                case InputEntry.Defined defined:
                    await definitions.Add(ImportCommand.CheckCollection(CollectionOf(defined))!, defined.Definition);
                    break;
                case InputEntry.Broken broken when options.Strict:
                    throw new UserErrorException($"{file.Name}: line {broken.Line}: {broken.Reason}.");
                case InputEntry.Broken broken:
                    report.PutAside(file.Name, broken.Line, broken.Reason, NameForRejected(file), file.Records.Heading, broken.Raw);
                    break;
                case InputEntry.Document read:
                    var document = Prepare(file, read);
                    while (BatchSender.IsFull(batch.Count, bytes) || !_underWay.TryAdd(document.Key, true))
                    {
                        yield return batch;

                        // If an earlier record with this id is still being written, wait, so that this one is written after it.
                        await Task.Delay(batch.Count > 0 ? 0 : 1);
                        batch = [];
                        bytes = 0;
                    }

                    batch.Add(document);
                    bytes += document.Body.Length;
                    break;
            }
        }

        yield return batch;
    }

    private static string NameForRejected(ImportInput file)
    {
        var extension = Path.GetExtension(file.Name).Replace(".xlsx", ".csv", StringComparison.OrdinalIgnoreCase);
        return $"{Path.GetFileNameWithoutExtension(file.Name)}.rejected{extension}";
    }

    private string CollectionOf(InputEntry entry) =>
        entry.Collection ?? options.Collection ?? throw new UserErrorException("Name the target collection with --collection.");

    private Outgoing Prepare(ImportInput file, InputEntry.Document read)
    {
        var collection = CollectionOf(read);
        if (read.Body.IsEmpty && !options.Replace)
        {
            throw new UserErrorException($"{file.Name}: line {read.Line} deletes a document, which needs --replace.");
        }

        return preparer.Prepare(file.Name, read, collection);
    }

    /// <exception cref="OperationCanceledException">The user has interrupted the import.</exception>
    private IEnumerable<(ImportInput Input, InputEntry.Document Document)> Documents()
    {
        foreach (var (input, entry) in Entries())
        {
            if (_isInterrupted)
            {
                throw new OperationCanceledException();
            }

            if (entry is InputEntry.Document document)
            {
                yield return (input, document);
            }
        }
    }

    private IEnumerable<(ImportInput Input, InputEntry Entry)> Entries() =>
        from input in inputs
        from entry in input.Read()
        select (input, entry);
}
