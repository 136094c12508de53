using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Documents;
using RestReplicas.Documents.Batches;
using RestReplicas.Documents.Json;
using RestReplicas.Documents.Locks;
using RestReplicas.Documents.Patches;
using RestReplicas.Model.Json;

namespace RestReplicas.Api.Batches;

/// <summary>
/// Parses <c>{"operations":[{"op":"put","collection":"books","id":"edda","document":{…},"ifMatch":"7.48213"}, …]}</c>.
/// Documents are stored byte for byte. Unknown members are errors, because a misspelt condition must not become an
/// unconditional write. Generated clients write <c>"op":"Put"</c>, and null for each member that a program has not set.
/// </summary>
public sealed partial class BatchRequestReader(ReadOnlyMemory<byte> body, DocumentOptions limits)
{
    private const string Example = """{"operations": [{"op": "put", "collection": "books", "id": "edda", "document": {}}]}""";

    private const string CheckNeedsCondition = "'check' needs a condition: 'ifMatch', 'ifNoneMatch' or 'where'.";

    /// <summary>
    /// The JSON levels around a value in a JSON Patch: batch, operations, operation, patch, patch operation. Documents have three.
    /// </summary>
    private const int JsonLevelsOfBatch = 5;

    private static readonly string[] OnlyOfUpdates = [QueryField.ExpiresOnInsert.Name, QueryField.ArrayFilters.Name];

    private static readonly Dictionary<string, string[]> MembersOf = new(StringComparer.Ordinal)
    {
        ["put"] = ["op", "collection", "id", "document", "ifMatch", "ifNoneMatch", "expires"],
        ["post"] = ["op", "collection", "document", "expires"],
        ["patch"] = ["op", "collection", "id", "patch", "update", "where", "upsert", "ifMatch", "expires", .. OnlyOfUpdates],
        ["delete"] = ["op", "collection", "id", "ifMatch", "where"],
        ["check"] = ["op", "collection", "id", "ifMatch", "ifNoneMatch", "where"],
    };

    private static readonly string[] AllMembers = [.. MembersOf.Values.SelectMany(members => members).Distinct()];

    private readonly List<BatchOperation> _operations = [];
    private readonly IdSequence _ids = new();
    private ValidationError? _error;

    /// <summary>Returns the operations, or the first error with its place in the body.</summary>
    public (IReadOnlyList<BatchOperation> Operations, ValidationError? Fault) Read()
    {
        _error = DocumentValidator.FindFault(body.Span, limits.MaxDepth + JsonLevelsOfBatch, anyRoot: true);
        if (_error is null)
        {
            ReadBatch();
        }

        return (_operations, _error);
    }

    private bool ReadBatch()
    {
        using var batch = JsonTree.ParseTop(body, maxChildren: 2);
        var isObject = batch.TypeOf(JsonTree.Root) == JsonTypes.Object;
        if (isObject && batch.CountOf(JsonTree.Root) > 1)
        {
            var unknown = batch.ChildrenOf(JsonTree.Root).ToList().First(name => batch.StringOf(name) != "operations");
            var path = $"/{JsonPointer.Escape(batch.StringOf(unknown))}";
            return Refuse<bool>("A batch has 'operations', and nothing else.", batch.SliceOf(unknown + 1), path);
        }

        return isObject && batch["operations"] is { Kind: JsonValueKind.Array } operations
            ? ReadOperations(operations)
            : Refuse<bool>($"A batch is an object with an array of operations: {Example}.", Whole(batch), "");
    }

    private bool ReadOperations(JsonSlice array)
    {
        var max = limits.MaxBatchOperations;
        using var operations = JsonTree.ParseTop(array.Text, max + 1);
        if (operations.CountOf(JsonTree.Root) > max)
        {
            var excess = operations.SliceOf(operations.Size - 1);
            return Refuse<bool>($"A batch has at most {max} operations here (Documents:MaxBatchOperations).", excess, $"/operations/{max}");
        }

        if (operations.CountOf(JsonTree.Root) == 0)
        {
            return Refuse<bool>("A batch has at least one operation.", array, "/operations");
        }

        var named = new HashSet<DocumentName>();
        foreach (var element in operations.ChildrenOf(JsonTree.Root))
        {
            var at = $"/operations/{_operations.Count}";
            using var members = JsonTree.ParseTop(operations.SliceOf(element).Text, AllMembers.Length + 1);
            var operation = Read(members, at);
            if (_error is not null)
            {
                return false;
            }

            if (operation!.Patch?.IsByValue != true && !named.Add(operation.Name))
            {
                return Refuse<bool>(
                    "The batch names this document twice. "
                    + "A batch is applied as a whole, so two changes of one document would have no order.",
                    Whole(members),
                    $"{at}/id");
            }

            _operations.Add(operation);
        }

        return true;
    }

    private BatchOperation? Read(JsonTree operation, string at)
    {
        var isObject = operation.TypeOf(JsonTree.Root) == JsonTypes.Object;
        if (isObject && operation.CountOf(JsonTree.Root) > AllMembers.Length)
        {
            return Refuse<BatchOperation>($"An operation has at most {AllMembers.Length} fields.", Whole(operation), at);
        }

        if (!isObject || ReadOp(operation) is not { } op)
        {
            return Refuse<BatchOperation>(
                $"An operation is an object whose 'op' is one of: {string.Join(", ", MembersOf.Keys)}.", Whole(operation), $"{at}/op");
        }

        var known = MembersOf[op];
        if (FindUnexpected(operation, known) is var (unknown, value))
        {
            var path = $"{at}/{JsonPointer.Escape(unknown)}";
            return Refuse<BatchOperation>($"'{op}' takes only these fields: {string.Join(", ", known)}.", value, path);
        }

        if (operation["id"] is { Kind: JsonValueKind.Number } number)
        {
            return Refuse<BatchOperation>("""An id is a string. Put the number in quotes, as in "id": "7".""", number, $"{at}/id");
        }

        // The id of a post is generated once, so that every retry of the command uses the same id.
        var collection = operation.FindString("collection") ?? "";
        var id = op == "post" ? _ids.Next() : operation.FindString("id") ?? "";
        var hasFilter = Optional(operation, "where") is not null;
        var isNamedByFilter = hasFilter && Optional(operation, "id") is null;
        if ((NameRules.CheckCollection(collection) ?? (isNamedByFilter ? null : NameRules.CheckId(id))) is { } nameProblem)
        {
            return Refuse<BatchOperation>(
                nameProblem.Detail, operation[nameProblem.Parameter!] ?? Whole(operation), $"{at}/{nameProblem.Parameter}");
        }

        // Refuse a null ifMatch on its own: the program has failed to find a version. Generated clients write both conditions.
        if (op != "post" && operation["ifMatch"] is { Kind: JsonValueKind.Null } noVersion && operation["ifNoneMatch"] is null)
        {
            return Refuse<BatchOperation>(
                "'ifMatch' is null. Send the document's version, or leave the field out for no condition.", noVersion, $"{at}/ifMatch");
        }

        var condition = ReadCondition(operation, at);
        var expiry = ReadExpiry(operation, ExpiryText.Name, at);
        return op switch
        {
            "patch" => ReadPatchOrUpdate(new Change.Put(collection, id, condition, default, expiry), operation, at),
            "delete" when hasFilter => ReadConditional(new Change.Delete(collection, id, condition), Patch.None, operation, at),
            "delete" => new(new Change.Delete(collection, id, condition)),
            "check" when hasFilter =>
                ReadConditional(new Change.Check(collection, id, condition ?? new Condition.Present()), Patch.None, operation, at),
            "check" => new(new Change.Check(collection, id, condition ?? Refuse<Condition>(CheckNeedsCondition, Whole(operation), at)!)),
            _ => new(new Change.Put(collection, id, condition, ReadDocument(operation, at), Expiry.Resolve(expiry))),
        };
    }

    /// <summary>Returns the operation's name in lower case, or null if there is no such operation.</summary>
    private static string? ReadOp(JsonTree operation)
    {
        var text = operation.FindString("op");
        foreach (var name in MembersOf.Keys)
        {
            if (name.Equals(text, StringComparison.OrdinalIgnoreCase))
            {
                return name;
            }
        }

        return null;
    }

    /// <summary>Returns the first member that is not known. A member of another kind of operation may be null.</summary>
    private static (string Name, JsonSlice Value)? FindUnexpected(JsonTree operation, string[] known)
    {
        foreach (var member in operation.ChildrenOf(JsonTree.Root))
        {
            var name = operation.StringOf(member);
            var allowed = operation.TypeOf(member + 1) == JsonTypes.Null ? AllMembers : known;
            if (!allowed.Contains(name))
            {
                return (name, operation.SliceOf(member + 1));
            }
        }

        return null;
    }

    private ReadOnlyMemory<byte> ReadDocument(JsonTree operation, string at)
    {
        var document = operation["document"];
        var wrong = document switch
        {
            not { Kind: JsonValueKind.Object } => "'document' is a JSON object, in braces.",
            { Text.Length: var size } when size > limits.MaxBytes =>
                $"A document has at most {limits.MaxBytes} bytes here (Documents:MaxBytes).",
            { Depth: var depth } when depth > limits.MaxDepth =>
                $"The document has more than {limits.MaxDepth} levels (Documents:MaxDepth).",
            _ => null,
        };
        return wrong is null
            ? document!.Value.Text
            : Refuse<ReadOnlyMemory<byte>>(wrong, document ?? Whole(operation), $"{at}/document");
    }

    /// <summary>Reads a condition in the format of the headers If-Match and If-None-Match, but versions need no quotes.</summary>
    private Condition? ReadCondition(JsonTree operation, string at) =>
        (Optional(operation, "ifMatch"), Optional(operation, "ifNoneMatch")) switch
        {
            (null, null) => null,
            (not null, { } other) => Refuse<Condition>("Send 'ifMatch' or 'ifNoneMatch', not both.", other, $"{at}/ifNoneMatch"),
            (null, not null) when operation.FindString("ifNoneMatch") == "*" => new Condition.Absent(),
            (null, { } none) => Refuse<Condition>(
                "'ifNoneMatch' must be \"*\", which requires that the document does not exist.", none, $"{at}/ifNoneMatch"),
            ({ } match, null) => ReadMatch(operation.FindString("ifMatch") ?? "", match, at),
        };

    private Condition? ReadMatch(string text, JsonSlice member, string at)
    {
        var header = text == "*" || text.Contains('"', StringComparison.Ordinal) ? text : $"\"{text}\"";
        return EntityTags.ReadMatch([header]) is { } condition and not Condition.AtVersion { Versions: [] }
            ? condition
            : Refuse<Condition>("'ifMatch' must be a version, such as \"7.48213\", or \"*\" for any.", member, $"{at}/ifMatch");
    }

    private Expiry? ReadExpiry(JsonTree operation, string name, string at)
    {
        if (Optional(operation, name) is not { } member)
        {
            return null;
        }

        var fault = ExpiryText.Read(name, operation.FindString(name) ?? "", out var expiry);
        return fault is null ? expiry : Refuse<Expiry?>(fault, member, $"{at}/{name}");
    }

    /// <summary>Returns the member, or null if it is missing or has the value null.</summary>
    private static JsonSlice? Optional(JsonTree operation, string name) =>
        operation[name] is { Kind: not JsonValueKind.Null } member ? member : null;

    private static JsonSlice Whole(JsonTree tree) => tree.SliceOf(JsonTree.Root);

    /// <summary>Records the error if it is the first one, and returns the default value.</summary>
    private T? Refuse<T>(string detail, JsonSlice value, string path)
    {
        _error ??= new(detail, value, JsonPointer.Shorten(path));
        return default;
    }
}
