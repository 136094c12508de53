namespace RestReplicas.Replication.Peers.Headers;

/// <summary>Asks a peer for one <see cref="VersionPage"/>. It is a header in JSON; the request's body is that of the client.</summary>
/// <param name="Applied">The index that the peer must have applied before it searches.</param>
/// <param name="IsFirst">Whether nothing has matched yet, so that the filters are judged.</param>
public sealed record VersionQuestion(string Collection, VersionPosition After, long Applied, bool IsFirst)
{
    public const string Header = "Replica-Search";

    /// <summary>Returns null if there is no valid question.</summary>
    public static VersionQuestion? Parse(string text)
    {
        try
        {
            return JsonSerializer.Deserialize<VersionQuestion>(text) is { Collection: not null, After: not null } valid ? valid : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public override string ToString() => JsonSerializer.Serialize(this);
}
