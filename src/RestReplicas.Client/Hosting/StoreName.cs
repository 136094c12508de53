using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace RestReplicas.Client.Hosting;

/// <summary>The names under which a registered store and its parts are found.</summary>
/// <param name="Key">The service key; null for the store without a name.</param>
internal sealed record StoreName(string? Key)
{
    public const string Product = "RestReplicas";

    public static StoreName Default { get; } = new(Key: null);

    public string Section => Key is null ? Product : $"{Product}:{Key}";

    public string OptionsName => Key ?? Options.DefaultName;

    public string HttpClientName => Key is null ? Product : $"{Product}.{Key}";

    public static bool IsOfHttpClient(string? name) =>
        name is not null && (name == Product || name.StartsWith($"{Product}.", StringComparison.Ordinal));

    public ReplicaStore Resolve(IServiceProvider services) =>
        Key is null ? services.GetRequiredService<ReplicaStore>() : services.GetRequiredKeyedService<ReplicaStore>(Key);
}
