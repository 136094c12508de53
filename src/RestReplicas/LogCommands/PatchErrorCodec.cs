namespace RestReplicas.LogCommands;

/// <summary>
/// Encodes the errors of patches, in commands and outcomes. Earlier releases stop at a kind that they do not know. So the errors of
/// <c>increment</c> are stored as a failed <c>test</c>, with a prefix before the target. No JSON Pointer begins with such a prefix.
/// </summary>
internal static class PatchErrorCodec
{
    private static readonly Dictionary<PatchErrorKind, string> Prefixes = new()
    {
        [PatchErrorKind.NotANumber] = "not a number: ",
        [PatchErrorKind.NumberTooLong] = "number too long: ",
    };

    public static void Write(ByteWriter writer, PatchError error)
    {
        var prefix = Prefixes.GetValueOrDefault(error.Kind);
        writer.Byte((byte)(prefix is null ? error.Kind : PatchErrorKind.TestFailed));
        writer.Int(error.Operation);
        writer.Text(prefix + error.Target);
    }

    public static PatchError Read(ByteReader reader)
    {
        var stored = new PatchError((PatchErrorKind)reader.Byte(), reader.Int(), reader.Text());
        Ensure.That(stored.Kind <= PatchErrorKind.TooDeep, "a patch failed for a known reason");
        foreach (var (kind, prefix) in Prefixes)
        {
            if (stored.Kind == PatchErrorKind.TestFailed && stored.Target.StartsWith(prefix, StringComparison.Ordinal))
            {
                return stored with { Kind = kind, Target = stored.Target[prefix.Length..] };
            }
        }

        return stored;
    }
}
