namespace RestReplicas.Model.LogCommands;

/// <summary>
/// Encodes the errors of patches, in commands and outcomes. Earlier releases stop at a kind that they do not know. So the errors of
/// <c>increment</c> and of updates are stored as a failed <c>test</c>, with a prefix before the target. An update's operator stands
/// between the two. No JSON Pointer begins with a prefix or an operator.
/// </summary>
internal static class PatchErrorCodec
{
    private static readonly Dictionary<PatchErrorKind, string> Prefixes = new()
    {
        [PatchErrorKind.NotANumber] = "not a number: ",
        [PatchErrorKind.NumberTooLong] = "number too long: ",
        [PatchErrorKind.NotAnArray] = "not an array: ",
        [PatchErrorKind.NoMatchingElement] = "no matching element: ",
        [PatchErrorKind.InsideArray] = "inside an array: ",
        [PatchErrorKind.Overlap] = "overlapping paths: ",
    };

    public static void Write(ByteWriter writer, PatchError error)
    {
        var prefix = Prefixes.GetValueOrDefault(error.Kind);
        writer.Byte((byte)(prefix is null ? error.Kind : PatchErrorKind.TestFailed));
        writer.Int(error.Operation);
        writer.Text(error.Operator is null ? prefix + error.Target : $"{prefix}{error.Operator} {error.Target}");
    }

    public static PatchError Read(ByteReader reader)
    {
        var stored = new PatchError((PatchErrorKind)reader.Byte(), reader.Int(), reader.Text());
        Ensure.That(stored.Kind <= PatchErrorKind.TooDeep, "a patch failed for a known reason");
        foreach (var (kind, prefix) in Prefixes)
        {
            if (stored.Kind == PatchErrorKind.TestFailed && stored.Target.StartsWith(prefix, StringComparison.Ordinal))
            {
                return SplitOperator(stored with { Kind = kind, Target = stored.Target[prefix.Length..] });
            }
        }

        return SplitOperator(stored);
    }

    private static PatchError SplitOperator(PatchError error) =>
        error.Target.Split(' ', 2) is [['$', ..] name, var path] ? error with { Operator = name, Target = path } : error;
}
