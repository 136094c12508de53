using RestReplicas.Documents.Json;
using RestReplicas.Documents.Patches.Updates;
using RestReplicas.Model.Json;
using RestReplicas.Model.Values;

namespace RestReplicas.Documents.Patches;

/// <summary>A valid merge patch, JSON Patch or update.</summary>
public abstract record Patch
{
    /// <summary>The patch that changes nothing.</summary>
    public static readonly Patch None = new Operations([]);

    /// <summary>The names of the paths from which the patch moves or copies values.</summary>
    public IEnumerable<IReadOnlyList<string>> Sources => this switch
    {
        Operations patch => WrittenPaths.SourcesOf(patch.Made),
        Update update => WrittenPaths.SourcesOf(update.Preparation.Fills).Concat(WrittenPaths.SourcesOf(update.Tree.Operations)),
        _ => [],
    };

    public sealed record Merge(EditableValue Value) : Patch;

    public sealed record Operations(IReadOnlyList<PatchOperation> Made) : Patch;

    /// <summary>An object of operators in MongoDB's language, such as <c>$set</c>.</summary>
    public sealed record Update : Patch
    {
        internal Update(UpdateTree tree, JsonFilter? pulled, ArrayFilters arrayFilters, Preparation preparation)
        {
            Tree = tree;
            Preparation = preparation;
            ArrayFilters = arrayFilters;
            Filters = [.. new[] { pulled, arrayFilters.Parsed, preparation.Required }.OfType<JsonFilter>()];
        }

        /// <summary>The filters inside the update and beside it, whose memory and work the request accounts for.</summary>
        public IReadOnlyList<JsonFilter> Filters { get; }

        public long FilterBytes => Filters.Sum(filter => filter.Bytes);

        internal ArrayFilters ArrayFilters { get; }

        internal UpdateTree Tree { get; }

        internal Preparation Preparation { get; }

        /// <summary>Returns the new document of an upsert, or the error.</summary>
        /// <exception cref="WorkBudgetException">The update takes too much work.</exception>
        public (byte[]? Body, PatchError? Fault) Create(UpsertSeed seed, DocumentOptions limits, Collation collation, WorkBudget work)
        {
            var (start, fault) = Preparation.Initial is { } initial ? seed.ApplyTo(initial, limits, work) : (seed.Document.ToArray(), null);
            if (start is null)
            {
                return (null, fault);
            }

            var applier = new UpdateApplier(EditableValue.Of(start), ArrayFilters, isNew: true, limits.MaxBytes, collation, work);
            (var after, fault) = applier.Apply(Tree);
            return after is null ? (null, fault) : Write(after, limits);
        }

        internal (EditableValue? Result, PatchError? Fault) ApplyToStored(
            EditableValue document, DocumentOptions limits, Collation collation, WorkBudget work)
        {
            var (filled, fault) = Preparation.Fill(document, limits, work);
            fault ??= Preparation.Check(filled!, collation, work);
            return fault is null
                ? new UpdateApplier(filled!, ArrayFilters, isNew: false, limits.MaxBytes, collation, work).Apply(Tree)
                : (null, fault);
        }
    }

    /// <summary>Parses an object as a merge patch and an array as a JSON Patch.</summary>
    /// <param name="path">JSON Pointer to the patch in the request body; empty if the patch is the whole body.</param>
    public static (Patch? Patch, ValidationError? Fault) Read(ReadOnlyMemory<byte> json, string path, DocumentOptions limits)
    {
        if (JsonSlice.KindOf(json.Span) == JsonValueKind.Object)
        {
            return (new Merge(EditableValue.Of(json)), null);
        }

        var (operations, fault) = JsonPatch.Read(json, path, limits.MaxPatchOperations);
        return fault is null ? (new Operations(operations), null) : (null, fault);
    }

    /// <summary>Parses an update. That can take long, however short it is, if it <see cref="JsonFilter.MayHavePattern"/>.</summary>
    /// <param name="path">JSON Pointer to the update in the request body; empty if the update is the whole body.</param>
    /// <param name="where">The request's filters, which say what <c>$</c> in a path stands for.</param>
    public static (Update? Update, ValidationError? Fault) ReadUpdate(
        ReadOnlyMemory<byte> json, string path, DocumentOptions limits, IReadOnlyList<Filter> where, ArrayFilters arrayFilters)
    {
        try
        {
            var (tree, pulled, preparation) = new UpdateParser(limits, where, arrayFilters).Parse(json, path);
            return (new Update(tree, pulled, arrayFilters, preparation), null);
        }
        catch (UpdateParser.RefusedException e)
        {
            return (null, e.Fault);
        }
    }

    /// <summary>Whether the patch sets that whole path, something below it, or a value that contains it.</summary>
    public bool Sets(IReadOnlyList<string> names) => this switch
    {
        Merge merge => WrittenPaths.IsMerged(merge.Value, [.. names]),
        Operations patch => WrittenPaths.IsSet(patch.Made, [.. names]),
        Update update => update.Tree.Operations.Any(operation => WrittenPaths.IsSet(operation, [.. names]))
            || WrittenPaths.IsSet(update.Preparation.Fills, [.. names]),
        _ => false,
    };

    /// <summary>Returns a document with the values that the operations store as they are, whatever they require of a document.</summary>
    public byte[] Constants() => WrittenPaths.ToDocument(this switch
    {
        Operations patch =>
            from operation in patch.Made
            where operation.Verb is PatchVerb.Add or PatchVerb.Replace
            select ((IEnumerable<string>)[.. operation.Path.Tokens], operation.Value!),
        Update update =>
            from operation in update.Tree.Operations
            where operation.Verb is UpdateVerb.Set or UpdateVerb.Push or UpdateVerb.AddToSet
            select (operation.Path.Steps.Select(step => step.Name), operation.Value),
        _ => [],
    });

    /// <summary>Returns the new document, or the error.</summary>
    /// <exception cref="WorkBudgetException">The patch takes too much work.</exception>
    public (byte[]? Body, PatchError? Fault) Apply(
        ReadOnlyMemory<byte> document, DocumentOptions limits, Collation collation, WorkBudget work)
    {
        work.Read(document.Length);
        var before = EditableValue.Of(document);
        var (after, fault) = this switch
        {
            Merge merge => (MergePatch.Apply(before, merge.Value, work), null),
            Operations patch => new JsonPatchApplier(limits.MaxBytes, limits.MaxDepth, work).Apply(before, patch.Made),
            Update update => update.ApplyToStored(before, limits, collation, work),
            _ => throw new InvalidOperationException("a patch of an unknown kind"),
        };
        return after is null ? (null, fault) : Write(after, limits);
    }

    private (byte[]? Body, PatchError? Fault) Write(EditableValue after, DocumentOptions limits)
    {
        PatchErrorKind? kind = after switch
        {
            { Kind: not JsonValueKind.Object } => PatchErrorKind.NotAnObject,
            _ when after.Size > limits.MaxBytes => PatchErrorKind.TooLarge,
            _ when after.Depth > limits.MaxDepth => PatchErrorKind.TooDeep,
            _ => null,
        };
        return kind is { } invalid ? (null, new(invalid, LastOperation, "")) : (after.ToBytes(), null);
    }

    private int LastOperation => this is Operations { Made.Count: > 0 and var count } ? count - 1 : 0;
}
