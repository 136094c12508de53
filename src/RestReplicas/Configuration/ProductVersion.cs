using System.Reflection;

namespace RestReplicas.Configuration;

/// <summary>The version of this release, for example 1.0.1234.</summary>
public static class ProductVersion
{
    public static string Version { get; } =
        typeof(ProductVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;
}
