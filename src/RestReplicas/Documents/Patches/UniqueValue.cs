using RestReplicas.Model.Indexes;
using RestReplicas.Model.Values;
using RestReplicas.Storage.Constraints;

namespace RestReplicas.Documents.Patches;

/// <summary>How well a unique index of an earlier collation finds the documents that filters take for equal. The best is first.</summary>
internal enum CollationFit
{
    Same,

    /// <summary>The value is an instant, and the index does not find its spellings with a zone.</summary>
    MissesZones,

    /// <summary>The value has a zone, or a letter whose case the index does not ignore.</summary>
    Differs,
}

/// <summary>A value of a unique index.</summary>
internal sealed record UniqueValue(UniqueIndex Index, UniqueKey Key)
{
    public UniqueEntry UniqueEntry => new(Index.Row.Number, Key);

    /// <summary>Upserts lock this id while no document holds the value. No document can have it.</summary>
    public string LockId => $"{Index.Row.Number}/{Convert.ToHexString(Key.ToBytes())}";

    public bool IsHeldBy(ReadOnlySpan<byte> body) => Index.Definition.KeysOf(body)?.Contains(Key) == true;

    /// <param name="collation">The collation of filters.</param>
    /// <param name="holder">A document that holds the value.</param>
    public CollationFit FitTo(Collation collation, byte[] holder)
    {
        var index = Index.Definition;
        return index.Collation >= collation ? CollationFit.Same : index.StringsIn(holder).Select(FitOf).DefaultIfEmpty().Max();

        CollationFit FitOf(byte[] key)
        {
            if (InstantKey.Of(key, collation) != key)
            {
                return InstantKey.Of(key, index.Collation) == key ? CollationFit.Differs : CollationFit.MissesZones;
            }

            return index.IgnoresCase && CaselessKey.HasCaseBeyondAscii(key) ? CollationFit.Differs : CollationFit.Same;
        }
    }
}
