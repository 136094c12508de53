using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Encodings.Web;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Objects;

namespace RestReplicas.Client;

/// <summary>How a <see cref="ReplicaStore"/> reaches its cluster.</summary>
public sealed class ReplicaStoreOptions
{
    private readonly ConditionalWeakTable<JsonSerializerOptions, StateResolver> _resolvers = [];

    /// <summary>Creates the default options.</summary>
    public ReplicaStoreOptions() => SerializerOptions = new(JsonSerializerDefaults.Web)
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, // no needless escapes: people read the stored documents, too
        IncludeFields = true,
        TypeInfoResolver = JsonSerializer.IsReflectionEnabledByDefault ? Reflection() : JsonTypeInfoResolver.Combine(),
    };

    /// <summary>
    /// The addresses of one or more nodes, preferably all, separated by commas: <c>http://n1:8081,http://n2:8081</c>. The client discovers
    /// the other nodes.
    /// </summary>
    public string Nodes { get; set; } = "";

    /// <summary>The key that is sent as <c>X-Api-Key</c>, without surrounding white space. Null if the cluster has no keys.</summary>
    public string? ApiKey { get; set; }

    /// <summary>
    /// The user for whom the store writes, which is stored in <see cref="Document{T}.UpdatedBy"/>. Null for none. For a different user in
    /// each request, see <see cref="ReplicaStore.WithActor"/>.
    /// </summary>
    public string? Actor { get; set; }

    /// <summary>
    /// How long a call may take, including retries. After that, it fails with a <see cref="ReplicaStoreException"/>. Default 30 s. A
    /// <see cref="CancellationToken"/> can end a call sooner.
    /// </summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long a node may be silent before another one is asked. Default 1 s. Requests with large bodies have a second more for each
    /// megabyte. After a timeout, the next attempt has twice the time. A long query gets the rest of <see cref="Timeout"/>, as long as
    /// its node responds to probes within this time.
    /// </summary>
    public TimeSpan NodeTimeout { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>How fresh the data of a read must be, unless its call names a consistency. By default, linearizable.</summary>
    /// <exception cref="ArgumentException">The consistency reads the history.</exception>
    public ReadConsistency Consistency
    {
        get => field.Or(ReadConsistency.Linearizable);
        set => field = value.IsHistorical
            ? throw new ArgumentException("A store cannot read the history by default. Pass AsOf to each read.", nameof(value))
            : value;
    }

    /// <summary>
    /// Called for each document in a list or a change that cannot be converted to its type; the enumeration then continues after it. If
    /// null, the enumeration ends with that exception.
    /// </summary>
    public Action<UnreadableDocumentException>? OnUnreadable { get; set; }

    /// <summary>
    /// Whether a value that cannot be read back makes the write and the read throw. True by default. If false, such a value is skipped when
    /// it is read, so that a later put replaces it. Set it before the store is used.
    /// </summary>
    public bool PreserveStoredValues { get; set; } = true;

    /// <summary>
    /// Whether a read throws an <see cref="UnreadableDocumentException"/> instead of skipping a value, even if
    /// <see cref="PreserveStoredValues"/> is false. Writes then still succeed.
    /// </summary>
    public bool ThrowOnDroppedValues { get; set; }

    /// <summary>
    /// The properties that are written but never read, by their names in C#: <c>DomainEvents</c> in all types, or
    /// <c>Entity.DomainEvents</c> in the type that declares it. Fill it before the store is used.
    /// </summary>
    public ISet<string> DiscardedProperties { get; } = new HashSet<string>();

    /// <summary>
    /// How documents are written and read: in camelCase by default. With native AOT or trimming, add your context here
    /// (<c>TypeInfoResolverChain.Insert(0, MyContext.Default)</c>), or pass its types to
    /// <see cref="ReplicaStore.Collection{T}(string, JsonTypeInfo{T})"/>.
    /// </summary>
    public JsonSerializerOptions SerializerOptions { get; }

    /// <summary>The setting in which a connection string was looked for, for errors; null if none was.</summary>
    internal string? ConnectionSetting { get; set; }

    /// <summary>The settings that have no effect, and are not logged yet. The configuration is read before there is a logger.</summary>
    internal ConcurrentQueue<Hosting.IgnoredSetting> IgnoredSettings { get; } = [];

    /// <summary>Returns the contracts for the store's own options, or for those of a JSON context.</summary>
    internal StateResolver ResolverOf(JsonSerializerOptions source) =>
        _resolvers.GetOrAdd(source, static (json, store) => new(json, store), this);

    [UnconditionalSuppressMessage(
        "Trimming", "IL2026", Justification = "Only called where reflection is enabled, which it is not in trimmed programs.")]
    [UnconditionalSuppressMessage(
        "AOT", "IL3050", Justification = "Only called where reflection is enabled, which it is not in native programs.")]
    private static DefaultJsonTypeInfoResolver Reflection() => new();
}
