using System.Diagnostics.CodeAnalysis;
using RestReplicas.Client.Json;
using RestReplicas.Client.Leases;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client;

/// <summary>Changes of up to 1,000 documents that are applied atomically. Each document may occur once.</summary>
public sealed partial class ReplicaBatch
{
    internal const string Path = "/v1/_batch";

    private const string BeforeFirstEntry = "0.0";

    private readonly ReplicaStore _store;
    private readonly ArrayBufferWriter<byte> _operations;
    private readonly LeaseFences _fences;

    /// <summary>For typed patches and updates, by their numbers: returns a refusal in the program's terms, or null.</summary>
    private readonly Dictionary<int, Func<ReplicaStoreException, ReplicaStoreException?>> _explainers = [];

    private int _count;
    private volatile bool _isTakenBack;

    internal ReplicaBatch(ReplicaStore store)
    {
        _store = store;
        _operations = new(1024);
        _fences = new();
    }

    private ReplicaBatch(ReplicaBatch lent)
    {
        _store = lent._store;
        _operations = lent._operations;
        _fences = lent._fences;
        _explainers = lent._explainers;
        _count = lent._count;
    }

    /// <summary>
    /// After <see cref="ExecuteAsync"/>, the name for <see cref="ReplicaCollection{T}.UndoAsync"/>.
    /// </summary>
    public string? Request { get; private set; }

    /// <summary>Whether the handler of a subscription has the batch, which only the subscription may send.</summary>
    internal bool IsWithHandler { get; init; }

    /// <summary>Stores a document, or replaces the existing one.</summary>
    /// <param name="collection">The document's collection.</param>
    /// <param name="id">The document's id.</param>
    /// <param name="document">A JSON object.</param>
    /// <param name="ifVersion">The version to replace; null to write unconditionally.</param>
    public ReplicaBatch Put<T>(ReplicaCollection<T> collection, string id, T document, string? ifVersion = null)
        where T : notnull => Write("put", collection.Name, id, collection.Format.Write(document).Span, ifVersion);

    /// <summary>Stores a document that expires after <paramref name="lifetime"/>, or replaces the existing one with it.</summary>
    /// <param name="collection">The document's collection.</param>
    /// <param name="id">The document's id.</param>
    /// <param name="document">A JSON object.</param>
    /// <param name="lifetime">Counts from when the batch is applied. Rounded up to whole seconds.</param>
    /// <param name="ifVersion">The version to replace; null to write unconditionally.</param>
    public ReplicaBatch Put<T>(ReplicaCollection<T> collection, string id, T document, TimeSpan lifetime, string? ifVersion = null)
        where T : notnull => Write("put", collection.Name, id, collection.Format.Write(document).Span, ifVersion, lifetime: lifetime);

    /// <summary>
    /// Stores a new document. If the id is taken, the whole batch fails with <see cref="System.Net.HttpStatusCode.PreconditionFailed"/>.
    /// </summary>
    /// <param name="collection">The document's collection.</param>
    /// <param name="id">The document's id.</param>
    /// <param name="document">A JSON object.</param>
    public ReplicaBatch Add<T>(ReplicaCollection<T> collection, string id, T document)
        where T : notnull => Write("put", collection.Name, id, collection.Format.Write(document).Span, ifAbsent: true);

    /// <summary>
    /// Stores a new document that expires. If the id is taken, the whole batch fails with
    /// <see cref="System.Net.HttpStatusCode.PreconditionFailed"/>.
    /// </summary>
    /// <param name="collection">The document's collection.</param>
    /// <param name="id">The document's id.</param>
    /// <param name="document">A JSON object.</param>
    /// <param name="lifetime">Counts from when the batch is applied. Rounded up to whole seconds.</param>
    public ReplicaBatch Add<T>(ReplicaCollection<T> collection, string id, T document, TimeSpan lifetime)
        where T : notnull => Write("put", collection.Name, id, collection.Format.Write(document).Span, ifAbsent: true, lifetime: lifetime);

    /// <summary>Changes parts of a document.</summary>
    /// <param name="collection">The document's collection.</param>
    /// <param name="id">The document's id.</param>
    /// <param name="patch">An object is merged into the document (RFC 7396); an array is a JSON Patch (RFC 6902).</param>
    /// <param name="ifVersion">The version to change; null for any.</param>
    public ReplicaBatch Patch<T>(
        ReplicaCollection<T> collection, string id, [StringSyntax(StringSyntaxAttribute.Json)] string patch, string? ifVersion = null)
        where T : notnull => Write("patch", collection.Name, id, System.Text.Encoding.UTF8.GetBytes(patch), ifVersion);

    /// <summary>
    /// Deletes a document. If there is none, the whole batch fails with <see cref="System.Net.HttpStatusCode.NotFound"/>.
    /// </summary>
    /// <param name="collection">The document's collection.</param>
    /// <param name="id">The document's id.</param>
    /// <param name="ifVersion">The version to delete; null for any.</param>
    public ReplicaBatch Delete<T>(ReplicaCollection<T> collection, string id, string? ifVersion = null)
        where T : notnull => Write("delete", collection.Name, id, ifVersion: ifVersion);

    /// <summary>Changes nothing, but the batch is applied only if the document has this version.</summary>
    /// <param name="collection">The document's collection.</param>
    /// <param name="id">The document's id.</param>
    /// <param name="version">The version; null if there must be no document.</param>
    public ReplicaBatch Check<T>(ReplicaCollection<T> collection, string id, string? version)
        where T : notnull => Write("check", collection.Name, id, ifVersion: version, ifAbsent: version is null);

    /// <summary>
    /// Fences the batch: it is applied only while the lease is held. Otherwise it fails with a <see cref="ReplicaStoreException"/> whose
    /// <see cref="ReplicaStoreException.Lease"/> is set. A renewal never fails it. The check takes two of the batch's operations.
    /// </summary>
    /// <param name="lease">A lease in the same cluster.</param>
    public ReplicaBatch Check(ReplicaLease lease)
    {
        ArgumentNullException.ThrowIfNull(lease);
        ThrowIfTakenBack();
        _fences.Add(lease);
        return this;
    }

    /// <summary>
    /// Sends the batch. Returns its position, which is the version of every document that it stored. An empty batch does nothing, and
    /// returns the newest position that the store has seen.
    /// </summary>
    /// <param name="idempotencyKey">
    /// With the same key, the same batch is applied only once while the cluster remembers the key. Null to generate one.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<string> ExecuteAsync(string? idempotencyKey = null, CancellationToken cancellationToken = default)
    {
        if (IsWithHandler)
        {
            throw new InvalidOperationException(
                "A subscription sends this batch with its position when the handler returns. Remove the call of ExecuteAsync.");
        }

        if (_count == 0 && _fences.IsEmpty)
        {
            return _store.SeenPosition ?? BeforeFirstEntry;
        }

        var request = new Request(HttpMethod.Post, Path) { IdempotencyKey = idempotencyKey ?? Names.Create(), Body = CreateBody() };
        try
        {
            var answer = await _store.Send(request, cancellationToken).ConfigureAwait(false);
            Request = answer.RequestName;

            // Not from the header, which has the position of the last attempt.
            return answer.Read(WireFormat.Default.BatchResponse).Position;
        }
        catch (ReplicaStoreException refusal) when (_fences.FindLost(refusal, _count) is { } lost)
        {
            lost.LoseBy(refusal);
            throw LeaseFences.Explain(lost, refusal);
        }
        catch (ReplicaStoreException refusal) when (Explain(refusal) is { } explained)
        {
            throw explained;
        }
    }

    /// <param name="value">The document of a <c>put</c>, or the patch of a <c>patch</c>.</param>
    internal ReplicaBatch Write(
        string operation, string collection, string id, ReadOnlySpan<byte> value = default,
        string? ifVersion = null, bool ifAbsent = false, DateTimeOffset? expires = null, TimeSpan? lifetime = null)
    {
        ThrowIfTakenBack();
        if (lifetime <= TimeSpan.Zero)
        {
            throw new ArgumentOutOfRangeException(nameof(lifetime), lifetime, "A lifetime must be greater than zero.");
        }

        BeginOperation();
        using var json = new Utf8JsonWriter(_operations);
        json.WriteStartObject();
        json.WriteString("op", operation);
        json.WriteString("collection", collection);
        json.WriteString("id", id);
        if (ifVersion is not null || ifAbsent)
        {
            json.WriteString(ifAbsent ? "ifNoneMatch" : "ifMatch", ifVersion ?? "*");
        }

        if (expires is { } time)
        {
            json.WriteString("expires", time);
        }
        else if (lifetime is { } duration)
        {
            json.WriteString("expires", WireFormat.Write(duration));
        }

        if (operation is "put" or "patch")
        {
            json.WritePropertyName(operation == "put" ? "document" : operation);
            json.WriteRawValue(value, skipInputValidation: true);
        }

        json.WriteEndObject();
        return this;
    }

    private ReplicaStoreException? Explain(ReplicaStoreException refusal) =>
        refusal.Operation is { } number ? _explainers.GetValueOrDefault(number)?.Invoke(refusal) : null;

    /// <summary>Returns a batch that continues this one, which refuses further operations.</summary>
    internal ReplicaBatch TakeBack()
    {
        _isTakenBack = true;
        return new(this);
    }

    private void ThrowIfTakenBack()
    {
        if (_isTakenBack)
        {
            throw new InvalidOperationException(
                "The subscription's handler has returned already, so this operation is not applied. Await all work in the handler.");
        }
    }

    private void BeginOperation()
    {
        if (_count > 0)
        {
            _operations.Write(","u8);
        }

        _count++;
    }

    private ReadOnlyMemory<byte> CreateBody()
    {
        var whole = new ReplicaBatch(_store) { _count = _count }; // another batch, so that this one can be extended and sent again
        var body = whole._operations;
        body.Write("""{"operations":["""u8);
        body.Write(_operations.WrittenSpan);
        _fences.AddChecks(whole);
        body.Write("]}"u8);
        return body.WrittenMemory;
    }
}
