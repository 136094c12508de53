using RestReplicas.Api.Http;
using RestReplicas.Documents;
using RestReplicas.Documents.Batches;
using RestReplicas.Documents.Json;
using RestReplicas.Documents.Patches;

namespace RestReplicas.Api.Batches;

/// <summary>
/// Parses <c>{"operations":[{"op":"put","collection":"books","id":"edda","document":{…},"ifMatch":"7.48213"}, …]}</c>.
/// Documents are stored byte for byte. Unknown members are errors, because a misspelt condition must not become an
/// unconditional write. Generated clients write <c>"op":"Put"</c>, and null for each member that a program has not set.
/// </summary>
public sealed class BatchRequestReader(ReadOnlyMemory<byte> body, DocumentOptions limits)
{
    private const string Example = """{"operations": [{"op": "put", "collection": "books", "id": "edda", "document": {}}]}""";

    /// <summary>
    /// The JSON levels around a value in a JSON Patch: batch, operations, operation, patch, patch operation. Documents have three.
    /// </summary>
    private const int JsonLevelsOfBatch = 5;

    private static readonly Dictionary<string, string[]> MembersOf = new(StringComparer.Ordinal)
    {
        ["put"] = ["op", "collection", "id", "document", "ifMatch", "ifNoneMatch", "expires"],
        ["post"] = ["op", "collection", "document", "expires"],
        ["patch"] = ["op", "collection", "id", "patch", "ifMatch", "expires"],
        ["delete"] = ["op", "collection", "id", "ifMatch"],
        ["check"] = ["op", "collection", "id", "ifMatch", "ifNoneMatch"],
    };

    private static readonly string[] AllMembers = [.. MembersOf.Values.SelectMany(members => members).Distinct()];

    private readonly List<BatchOperation> _operations = [];
    private ValidationError? _error;

    /// <summary>Returns the operations, or the first error with its place in the body.</summary>
    public (IReadOnlyList<BatchOperation> Operations, ValidationError? Fault) Read()
    {
        _error = DocumentValidator.FindFault(body.Span, limits.MaxDepth + JsonLevelsOfBatch, anyRoot: true);
        if (_error is null)
        {
            ReadAll(RawJsonValue.Parse(body));
        }

        return (_operations, _error);
    }

    private bool ReadAll(RawJsonValue batch)
    {
        if (batch.Kind == JsonValueKind.Object && batch.HasMoreThan(1))
        {
            var unknown = batch.FirstMembers(2).First(member => member.Name != "operations");
            return Refuse<bool>("A batch has 'operations', and nothing else.", unknown.Value, $"/{JsonPointer.Escape(unknown.Name!)}");
        }

        if (batch.Kind != JsonValueKind.Object || batch["operations"] is not { Kind: JsonValueKind.Array } operations)
        {
            return Refuse<bool>($"A batch is an object with an array of operations: {Example}.", batch, "");
        }

        var max = limits.MaxBatchOperations;
        if (operations.FirstMembers(max + 1) is var first && first.Count > max)
        {
            return Refuse<bool>(
                $"A batch has at most {max} operations here (Documents:MaxBatchOperations).", first[max].Value, $"/operations/{max}");
        }

        if (operations.Members.Count == 0)
        {
            return Refuse<bool>("A batch has at least one operation.", operations, "/operations");
        }

        var named = new HashSet<DocumentName>();
        foreach (var member in operations.Members)
        {
            var at = $"/operations/{_operations.Count}";
            var operation = Read(member.Value, at);
            if (_error is not null)
            {
                return false;
            }

            if (!named.Add(operation!.Name))
            {
                return Refuse<bool>(
                    "The batch names this document twice. "
                    + "A batch is applied as a whole, so two changes of one document would have no order.",
                    member.Value,
                    $"{at}/id");
            }

            _operations.Add(operation);
        }

        return true;
    }

    private BatchOperation? Read(RawJsonValue operation, string at)
    {
        if (operation.Kind == JsonValueKind.Object && operation.HasMoreThan(AllMembers.Length))
        {
            return Refuse<BatchOperation>($"An operation has at most {AllMembers.Length} members.", operation, at);
        }

        if (operation.Kind != JsonValueKind.Object || ReadOp(operation) is not { } op)
        {
            return Refuse<BatchOperation>(
                $"An operation is an object whose 'op' is one of: {string.Join(", ", MembersOf.Keys)}.", operation, $"{at}/op");
        }

        var known = MembersOf[op];
        var unexpected = operation.Members.FirstOrDefault(member => !known.Contains(member.Name) && !IsUnset(member));
        if (unexpected is { Name: { } unknown, Value: var value })
        {
            var path = $"{at}/{JsonPointer.Escape(unknown)}";
            return Refuse<BatchOperation>($"'{op}' takes only these members: {string.Join(", ", known)}.", value, path);
        }

        // The id of a post is generated once, so that every retry of the command uses the same id.
        var collection = Text(operation, "collection") ?? "";
        var id = op == "post" ? Guid.CreateVersion7().ToString() : Text(operation, "id") ?? "";
        if ((NameRules.CheckCollection(collection) ?? NameRules.CheckId(id)) is { } nameProblem)
        {
            return Refuse<BatchOperation>(
                nameProblem.Detail, operation[nameProblem.Parameter!] ?? operation, $"{at}/{nameProblem.Parameter}");
        }

        // Generated clients write both conditions. A null in this one alone is a version that a program has failed to find.
        if (op != "post" && operation["ifMatch"] is { Kind: JsonValueKind.Null } noVersion && operation["ifNoneMatch"] is null)
        {
            return Refuse<BatchOperation>(
                "'ifMatch' is null. Send the document's version, or leave the member out for no condition.", noVersion, $"{at}/ifMatch");
        }

        var condition = ReadCondition(operation, at);
        var expiry = ReadExpiry(operation, at);
        return op switch
        {
            "patch" => new(new Change.Put(collection, id, condition, default, expiry), ReadPatch(operation, at)),
            "delete" => new(new Change.Delete(collection, id, condition)),
            "check" => new(new Change.Check(
                collection, id, condition ?? Refuse<Condition>("'check' needs a condition: 'ifMatch' or 'ifNoneMatch'.", operation, at)!)),
            _ => new(new Change.Put(collection, id, condition, ReadDocument(operation, at), expiry)),
        };
    }

    /// <summary>Returns the operation's name in lower case, or null if there is no such operation.</summary>
    private static string? ReadOp(RawJsonValue operation)
    {
        var text = Text(operation, "op");
        foreach (var name in MembersOf.Keys)
        {
            if (name.Equals(text, StringComparison.OrdinalIgnoreCase))
            {
                return name;
            }
        }

        return null;
    }

    /// <summary>Whether this is a member of any kind of operation, with the value null.</summary>
    private static bool IsUnset(RawJsonMember member) => member.Value.Kind == JsonValueKind.Null && AllMembers.Contains(member.Name);

    private Patch? ReadPatch(RawJsonValue operation, string at)
    {
        if (operation["patch"] is not { IsContainer: true } value)
        {
            return Refuse<Patch>(
                "'patch' needs a 'patch': an object is a merge patch (RFC 7396), an array is a JSON Patch (RFC 6902).",
                operation["patch"] ?? operation,
                $"{at}/patch");
        }

        var (patch, fault) = Patch.Read(value, $"{at}/patch", limits);
        _error ??= fault;
        return patch;
    }

    private ReadOnlyMemory<byte> ReadDocument(RawJsonValue operation, string at)
    {
        var document = operation["document"];
        var wrong = document switch
        {
            not { Kind: JsonValueKind.Object } => "'document' is a JSON object, in braces.",
            _ when document.Size > limits.MaxBytes => $"A document has at most {limits.MaxBytes} bytes here (Documents:MaxBytes).",
            _ when document.Depth > limits.MaxDepth => $"The document has more than {limits.MaxDepth} levels (Documents:MaxDepth).",
            _ => null,
        };
        return wrong is null ? document!.Text : Refuse<ReadOnlyMemory<byte>>(wrong, document ?? operation, $"{at}/document");
    }

    /// <summary>Reads a condition in the format of the headers If-Match and If-None-Match, but versions need no quotes.</summary>
    private Condition? ReadCondition(RawJsonValue operation, string at) =>
        (Optional(operation, "ifMatch"), Optional(operation, "ifNoneMatch")) switch
        {
            (null, null) => null,
            (not null, { } other) => Refuse<Condition>("Send 'ifMatch' or 'ifNoneMatch', not both.", other, $"{at}/ifNoneMatch"),
            (null, not null) when Text(operation, "ifNoneMatch") == "*" => new Condition.Absent(),
            (null, { } none) => Refuse<Condition>(
                "'ifNoneMatch' must be \"*\", which requires that the document does not exist.", none, $"{at}/ifNoneMatch"),
            ({ } match, null) => ReadMatch(Text(operation, "ifMatch") ?? "", match, at),
        };

    private Condition? ReadMatch(string text, RawJsonValue member, string at)
    {
        var header = text == "*" || text.Contains('"', StringComparison.Ordinal) ? text : $"\"{text}\"";
        return EntityTags.ReadMatch([header]) is { } condition and not Condition.AtVersion { Versions: [] }
            ? condition
            : Refuse<Condition>("'ifMatch' must be a version, such as \"7.48213\", or \"*\" for any.", member, $"{at}/ifMatch");
    }

    private Expiry? ReadExpiry(RawJsonValue operation, string at)
    {
        if (Optional(operation, ExpiryText.Name) is not { } member)
        {
            return null;
        }

        var fault = ExpiryText.Read(Text(operation, ExpiryText.Name) ?? "", out var expiry);
        return fault is null ? expiry : Refuse<Expiry?>(fault, member, $"{at}/{ExpiryText.Name}");
    }

    /// <summary>Returns the member, or null if it is missing or has the value null.</summary>
    private static RawJsonValue? Optional(RawJsonValue operation, string name) =>
        operation[name] is { Kind: not JsonValueKind.Null } member ? member : null;

    private static string? Text(RawJsonValue operation, string name) =>
        operation[name] is { Kind: JsonValueKind.String } text ? text.GetString() : null;

    /// <summary>Records the error if it is the first one, and returns the default value.</summary>
    private T? Refuse<T>(string detail, RawJsonValue value, string path)
    {
        _error ??= new(detail, value, JsonPointer.Shorten(path));
        return default;
    }
}
