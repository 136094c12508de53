using System.Reflection;

namespace RestReplicas.Configuration;

/// <summary>The version of this release, for example 1.0.1234.</summary>
public static class ProductVersion
{
    /// <summary>The only other release with which this one forms a cluster.</summary>
    public const string Previous = "1.0.2776";

    public static string Version { get; } =
        typeof(ProductVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;
}
