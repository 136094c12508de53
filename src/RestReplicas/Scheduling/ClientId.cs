namespace RestReplicas.Scheduling;

/// <summary>The sender of a request, for limits and turns.</summary>
/// <param name="IsKnown">
/// Whether the name is that of a key or of an address. Otherwise it is that of a connection, which takes turns like a client, but has no
/// share of the limits: one client may have many connections, and many clients may share one behind a proxy.
/// </param>
public readonly record struct ClientId(string Name, bool IsKnown)
{
    /// <summary>The name for work whose result all clients share.</summary>
    public static ClientId Everybody => new("everybody", IsKnown: false);

    public static ClientId OfKey(string name) => new($"key {name}", IsKnown: true);

    public static ClientId OfAddress(string address) => new($"address {address}", IsKnown: true);

    public static ClientId OfConnection(string id) => new(id, IsKnown: false);

    /// <summary>The name for steps of bulk changes. Others may wait for their locks, so they do not queue behind its lists.</summary>
    public ClientId ForSteps() => this with { Name = $"steps of {Name}" };
}
