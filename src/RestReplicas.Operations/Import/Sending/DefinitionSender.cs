using RestReplicas.Client;
using RestReplicas.Model.Json;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Definitions;

namespace RestReplicas.Operations.Import.Sending;

/// <summary>
/// Defines the indexes and schemas of the input. They follow the documents, because an export may have documents that do not fit its
/// schema. A definition that the cluster refuses is reported, and the others are still sent.
/// </summary>
/// <param name="replaces">Whether a schema with other content is replaced.</param>
internal sealed class DefinitionSender(ReplicaStore store, bool replaces, ImportReport report, CancellationToken stop)
{
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(500);

    /// <summary>How long to wait for a unique index whose progress stays the same.</summary>
    private static readonly TimeSpan MaxStandstill = TimeSpan.FromMinutes(10);

    private readonly OrderedDictionary<(string Collection, string Name), Definition> _pending = [];
    private readonly HashSet<string> _withSchema = [];
    private volatile int _percent;

    /// <summary>The collections for which the input has a schema.</summary>
    public IReadOnlySet<string> WithSchema => _withSchema;

    /// <summary>Keeps a definition for later. A removal is sent immediately: the documents after it need not obey the constraint.</summary>
    public async Task Add(string collection, Definition definition)
    {
        if (definition is Definition.Removal)
        {
            _pending.Remove((collection, definition.Name));
            await Send(collection, definition);
            return;
        }

        _pending[(collection, definition.Name)] = definition;
        if (definition is Definition.Schema)
        {
            _withSchema.Add(collection);
        }
    }

    /// <summary>Handles the schemas of collections that have one already. Returns the collections whose schema was replaced.</summary>
    public async Task<HashSet<string>> ReplaceSchemas()
    {
        var replaced = new HashSet<string>();
        foreach (var ((collection, name), definition) in _pending.ToList())
        {
            if (definition is not Definition.Schema schema || await RequestsOf(collection).ReadSchema() is not { } stored)
            {
                continue;
            }

            _pending.Remove((collection, name));
            if (JsonEquality.AreEqual(Encoding.UTF8.GetBytes(stored.Json), Encoding.UTF8.GetBytes(schema.Json)))
            {
                continue;
            }

            if (replaces)
            {
                await Send(collection, schema);
                replaced.Add(collection);
            }
            else
            {
                report.AddUndefined($"{collection} has another schema, which stays. --replace replaces it.");
            }
        }

        return replaced;
    }

    /// <summary>Sends all definitions that are left. Unique indexes are last, because they take longest.</summary>
    public async Task SendRest()
    {
        foreach (var ((collection, _), definition) in _pending.OrderBy(each => each.Value is Definition.Index { IsUnique: true }))
        {
            await Send(collection, definition);
        }
    }

    private DefinitionRequests RequestsOf(string collection) => new(store, collection, stop);

    private async Task Send(string collection, Definition definition)
    {
        var subject = $"The {definition.Title} of {collection}";
        try
        {
            if (definition is not Definition.Index { IsUnique: true } unique)
            {
                await RequestsOf(collection).Write(definition);
                return;
            }

            _percent = 0;
            ProgressBar.Say($"Checking the documents of {collection} for the {unique.Title}.");
            var checking = DefineUnique(RequestsOf(collection), unique);
            await ProgressBar.Show("Checking", () => 100, () => _percent, checking);
            if (FaultOf(await checking) is { } fault)
            {
                report.AddUndefined($"{subject} {fault}");
            }
        }
        catch (ReplicaStoreException refusal) when ((int?)refusal.StatusCode is 400 or 409 or 413 or 422)
        {
            var verb = definition is Definition.Removal ? "deleted" : "defined";
            report.AddUndefined($"{subject} was not {verb}: {refusal.Message}");
        }
    }

    /// <summary>Returns null if the unique index is in force.</summary>
    private static string? FaultOf(IndexStatus? status) => status switch
    {
        null => "was defined, but somebody has deleted it.",
        { HasFailed: true, Ids: var ids } =>
            $"has failed, and enforces nothing: {string.Join(" and ", ids)} "
            + (ids.Count > 1 ? "have the same value. " : "has too many values. ")
            + "There may be more such documents. Correct them in the input, and import it again with --replace.",
        { IsChecking: true } =>
            $"has made no progress for {MaxStandstill.TotalMinutes} minutes. The cluster continues, and the same command waits again.",
        _ => null,
    };

    /// <summary>Defines the index, and waits until the documents are checked. Returns its last state; null if it was deleted.</summary>
    private async Task<IndexStatus?> DefineUnique(DefinitionRequests requests, Definition.Index index)
    {
        // The request itself waits for some seconds, so the progress is read beside it.
        var writing = Write();
        while (await Task.WhenAny(writing, Task.Delay(PollPause, CancellationToken.None)) != writing)
        {
            await ReadStatus();
        }

        await writing;
        var standstill = Stopwatch.StartNew();
        while (true)
        {
            var before = _percent;
            var status = await ReadStatus();
            if (_percent != before)
            {
                standstill.Restart();
            }

            if (status is not { IsChecking: true } || standstill.Elapsed > MaxStandstill)
            {
                return status;
            }

            await Task.Delay(PollPause, stop);
        }

        async Task Write()
        {
            try
            {
                await requests.Write(index);
            }
            catch (ReplicaStoreException refusal) when (refusal.Problem is "not-unique" or "not-found")
            {
                // The index was defined, and its state says what became of it.
            }
        }

        async Task<IndexStatus?> ReadStatus()
        {
            var all = await requests.ReadIndexes();
            var found = all.FirstOrDefault(each => each.Index.Name == index.Name && each.Index.IsUnique);
            _percent = (int)(100 * (found?.Progress ?? 0));
            return found;
        }
    }
}
