using Microsoft.Extensions.Options;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client.Hosting;

/// <summary>Checks the options of a registered store. Errors name the setting, and never contain the API key.</summary>
internal static class OptionsValidator
{
    /// <exception cref="OptionsValidationException">It lists every setting that is not valid.</exception>
    public static void Validate(ReplicaStoreOptions options, StoreName name)
    {
        (string Setting, string? Error)[] results =
        [
            (nameof(options.Nodes), FindNodesError(options)),
            (nameof(options.ApiKey), FindKeyError(options.ApiKey)),
            (nameof(options.Timeout), FindTimeError(options.Timeout)),
            (nameof(options.NodeTimeout), FindTimeError(options.NodeTimeout)),
            (nameof(options.Actor), ActorHeader.FindError(options.Actor)),
        ];
        var failures = results
            .Where(result => result.Error is not null)
            .Select(result => $"{name.Section}:{result.Setting}: {result.Error}")
            .ToList();
        if (failures.Count > 0)
        {
            throw new OptionsValidationException(name.OptionsName, typeof(ReplicaStoreOptions), failures);
        }
    }

    public static string? FindKeyError(string? key) => key.AsSpan().Trim().ContainsAnyExceptInRange(' ', '~')
        ? "The key contains a character that is not ASCII, or an invisible one. Copy it again."
        : null;

    public static string? FindTimeError(TimeSpan time) => time > TimeSpan.Zero || time == Timeout.InfiniteTimeSpan
        ? null
        : "The duration must be greater than zero, such as 00:00:10.";

    private static string? FindNodesError(ReplicaStoreOptions options)
    {
        if (!string.IsNullOrWhiteSpace(options.Nodes))
        {
            return NodeList.FindError(options.Nodes);
        }

        var other = options.ConnectionSetting is { } setting ? $", or set {setting}" : "";
        return $"The store has no address. Name a node, such as http://n1:8081{other}.";
    }
}
