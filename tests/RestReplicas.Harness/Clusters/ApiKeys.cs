namespace RestReplicas.Harness.Clusters;

/// <summary>Keys for clusters that ask for them.</summary>
internal static class ApiKeys
{
    /// <summary>The key of that name, always the same.</summary>
    public static string Of(string name) => $"rr_{name}_{new string('a', 43)}";

    /// <summary>For <see cref="ClusterShape.Settings"/>.</summary>
    public static Dictionary<string, string> Settings(string name, string scopes) => new()
    {
        [$"Access__Keys__{name}__Hash"] = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Of(name)))),
        [$"Access__Keys__{name}__Scopes"] = scopes,
    };
}
