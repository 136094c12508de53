namespace RestReplicas.Model.Json;

/// <summary>JSON Pointers as URI fragments (RFC 6901 §6), such as <c>#/nights/0</c>.</summary>
internal static class FragmentPointer
{
    private const int MaxLength = 2_000;

    private static readonly SearchValues<byte> Unescaped =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._!$&'()*+,;=:@?"u8);

    /// <summary>
    /// Returns the pointer to a value, or to the member that has the name. If that pointer is too long for an answer, the result points to
    /// the innermost container whose pointer is not.
    /// </summary>
    public static string To(JsonTree tree, int target)
    {
        var pointer = new StringBuilder("#");
        for (var container = JsonTree.Root; container < target;)
        {
            var lengthBefore = pointer.Length;
            container = AppendStep(pointer, tree, container, target);
            if (pointer.Length > MaxLength)
            {
                return pointer.ToString(0, lengthBefore);
            }
        }

        return pointer.ToString();
    }

    /// <summary>Returns the names and indexes of a fragment that is empty or begins with a slash.</summary>
    public static IEnumerable<string> Parse(string fragment) =>
        Uri.UnescapeDataString(fragment).Split('/').Skip(1)
            .Select(step => step.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal));

    /// <summary>Appends the step to the child that is or contains the target, and returns that child.</summary>
    private static int AppendStep(StringBuilder pointer, JsonTree tree, int container, int target)
    {
        var isObject = tree.TypeOf(container) == JsonTypes.Object;
        var position = 0;
        foreach (var child in tree.ChildrenOf(container))
        {
            if (isObject && target < tree.After(child + 1))
            {
                AppendName(pointer, tree.TextOf(child));
                return child + 1;
            }

            if (!isObject && target < tree.After(child))
            {
                pointer.Append('/').Append(position);
                return child;
            }

            position++;
        }

        throw new UnreachableException();
    }

    private static void AppendName(StringBuilder pointer, ReadOnlySpan<byte> name)
    {
        pointer.Append('/');
        foreach (var unit in name[..Math.Min(name.Length, MaxLength)])
        {
            if (Unescaped.Contains(unit))
            {
                pointer.Append((char)unit);
                continue;
            }

            pointer.Append((char)unit switch
            {
                '~' => "~0",
                '/' => "~1",
                _ => "%" + unit.ToString("X2", CultureInfo.InvariantCulture),
            });
        }
    }
}
