using RestReplicas.Client.Sending;

namespace RestReplicas.Client.Leases;

/// <summary>
/// The two documents of a lease, which the JavaScript client uses too. <c>NAME.holder</c> expires, and each renewal writes it.
/// <c>NAME.fence</c> is written only when the lease is acquired, so its version, the token, identifies one tenure.
/// </summary>
internal sealed class LeaseDocuments(ReplicaStore store, string name, TimeSpan lifetime, LeaseOptions options)
{
    private const string AnyVersion = "*";

    private readonly string _collection = options.Collection;
    private readonly string _holderId = HolderIdOf(name);
    private readonly string _fenceId = $"{name}.fence";
    private readonly byte[] _content = ContentOf(options.Holder);

    public string Name => name;

    public TimeSpan Lifetime => lifetime;

    /// <exception cref="ArgumentException">The lease's documents cannot have ids that begin with this name.</exception>
    public static void CheckName(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (!DocumentIds.IsPlain(HolderIdOf(name)))
        {
            throw new ArgumentException(
                $"'{name}' cannot name a lease. Use up to 121 ASCII letters, digits, '-', '.', '_' or '~'.", nameof(name));
        }
    }

    public async Task<bool> IsHeld(CancellationToken cancelled)
    {
        var request = new Request(HttpMethod.Get, $"/v1/{Names.Check(_collection)}/{Names.Check(_holderId)}")
        {
            Consistency = ReadConsistency.Linearizable,
            MayFindNothing = true,
        };
        var answer = await store.Send(request, cancelled).ConfigureAwait(false);
        return answer.IsSuccess;
    }

    /// <summary>Returns the token. Fails with 412 if the lease is held.</summary>
    /// <param name="key">The idempotency key, with which a repetition returns the same token.</param>
    public Task<string> Acquire(string key, CancellationToken cancelled) => store.CreateBatch()
        .Write("put", _collection, _holderId, _content, ifAbsent: true, lifetime: lifetime)
        .Write("put", _collection, _fenceId, _content)
        .ExecuteAsync(key, cancelled);

    /// <summary>Fails with 412 if the tenure is over.</summary>
    public Task Renew(string token, CancellationToken cancelled) => store.CreateBatch()
        .Write("check", _collection, _fenceId, ifVersion: token)
        .Write("put", _collection, _holderId, _content, AnyVersion, lifetime: lifetime)
        .ExecuteAsync(cancellationToken: cancelled);

    /// <summary>Fails with 412 or 404 if the tenure is over.</summary>
    public Task Release(string token, CancellationToken cancelled) => store.CreateBatch()
        .Write("delete", _collection, _fenceId, ifVersion: token)
        .Write("delete", _collection, _holderId)
        .ExecuteAsync(cancellationToken: cancelled);

    /// <summary>Adds the conditions that hold as long as a tenure: nobody has acquired the lease since, and it has not expired.</summary>
    public void AddChecks(ReplicaBatch batch, string token) => batch
        .Write("check", _collection, _fenceId, ifVersion: token)
        .Write("check", _collection, _holderId, ifVersion: AnyVersion);

    private static string HolderIdOf(string name) => $"{name}.holder";

    private static byte[] ContentOf(string? holder)
    {
        var content = new JsonObject();
        if (holder is not null)
        {
            content["holder"] = holder;
        }

        return Encoding.UTF8.GetBytes(content.ToJsonString());
    }
}
