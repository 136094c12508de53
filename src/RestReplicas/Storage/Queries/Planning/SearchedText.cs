namespace RestReplicas.Storage.Queries.Planning;

/// <summary>A test of texts that is tried on the keys of an index.</summary>
/// <param name="Part">The number of the searched path among those of the index.</param>
/// <param name="Others">Further tests at that path, which a document must pass too.</param>
internal sealed record SearchedText(int Part, ValueTest.TextSearch Test, ValueTest.TextSearch[] Others)
{
    /// <summary>Whether the text may be inside an array for which the index has the key "missing".</summary>
    public bool MayBeHidden { get; init; }

    /// <summary>Whether a document with this key may match. The keys of arrays, of long texts and of instants do not tell.</summary>
    public bool MayBeUnder(ReadOnlySpan<byte> key)
    {
        if (key.Length >= ValueKey.MaxLength || InstantKey.MayBeInstant(key))
        {
            return true;
        }

        var isMember = key is [(byte)ValueKey.Kind.Array, _, ..];
        var value = isMember ? key[1..] : key;
        return value switch
        {
            [(byte)ValueKey.Kind.Array or (byte)ValueKey.Kind.InArray or byte.MaxValue] => true,
            [(byte)ValueKey.Kind.Missing] => MayBeHidden,
            _ when isMember && Test is ValueTest.Contains { Elements: { } elements } && elements.Include(value) => true,

            // A member of an array says nothing about the other tests, which other members may pass.
            [(byte)ValueKey.Kind.String, ..] => Test.Finds(value) && (isMember || AllOthersFind(value)),
            _ => false,
        };
    }

    private bool AllOthersFind(ReadOnlySpan<byte> key)
    {
        foreach (var other in Others)
        {
            if (!other.Finds(key))
            {
                return false;
            }
        }

        return true;
    }
}
