namespace RestReplicas.Storage.Constraints;

/// <summary>A document that is written or deleted, with the values that it will hold then.</summary>
internal sealed class Claimant(string collection, string id)
{
    private readonly List<(Claim Claim, string Index)> _claims = [];
    private HashSet<Claim>? _lookup;

    public string Collection => collection;

    public string Id => id;

    /// <summary>The values, each with the name of its index.</summary>
    public IReadOnlyList<(Claim Claim, string Index)> Claims => _claims;

    /// <summary>The name of an index in which the document has too many values; null if there is none. It then claims nothing.</summary>
    public string? Overfull { get; private set; }

    public static Claimant Of(string collection, string id, ReadOnlySpan<byte> body, ReadOnlySpan<UniqueIndex> indexes)
    {
        var claimant = new Claimant(collection, id);
        foreach (var (row, definition) in indexes)
        {
            if (definition.KeysOf(body) is not { } keys || claimant._claims.Count + keys.Count > UniqueDefinition.MaxValuesInEntry)
            {
                return new Claimant(collection, id) { Overfull = row.Name };
            }

            foreach (var key in keys)
            {
                claimant._claims.Add((new Claim(row.Number, key), row.Name));
            }
        }

        return claimant;
    }

    public bool Wants(Claim claim) => _claims is [var only]
        ? only.Claim == claim
        : (_lookup ??= [.. _claims.Select(each => each.Claim)]).Contains(claim);
}
