using RestReplicas.Model.Json;

namespace RestReplicas.Documents.Patches;

/// <summary>Adds, multiplies and compares values that are not edited. Too much work throws <see cref="WorkBudgetException"/>.</summary>
internal static class PatchValues
{
    /// <summary>The cost of a digit of a sum: as much as parsing this number of bytes.</summary>
    private const long BytesPerDigit = 4;

    /// <summary>The work charged for each digit of a factor, because each digit may need a division of the product.</summary>
    private const long BytesPerFactorDigit = 64;

    private static readonly EditableValue Zero = EditableValue.Of("0"u8.ToArray());

    /// <summary>MongoDB's order of types.</summary>
    private static readonly JsonValueKind[] Ranks =
    [
        JsonValueKind.Null, JsonValueKind.Number, JsonValueKind.String, JsonValueKind.Object, JsonValueKind.Array, JsonValueKind.False,
        JsonValueKind.True,
    ];

    /// <summary>
    /// Returns the sum; null if the number or the sum has too many digits. The amount was checked when the patch was read.
    /// </summary>
    /// <param name="number">Null counts as 0.</param>
    public static EditableValue? Add(EditableValue? number, EditableValue amount, WorkBudget work)
    {
        number ??= Zero;
        var exact = new ExactNumber(number.Text);
        if (!exact.CanBeAdded || default(ExactSum).Plus(exact).Plus(new ExactNumber(amount.Text)) is not { CanBeAdded: true } sum)
        {
            return null;
        }

        work.Read(number.Size + amount.Size);
        return Write(sum, work);
    }

    /// <summary>Like <see cref="Add"/>, for a product.</summary>
    public static EditableValue? Multiply(EditableValue? number, EditableValue factor, WorkBudget work)
    {
        number ??= Zero;
        var exactFactor = ExactSum.Parse(factor.Text.Span)!.Value;
        work.Read(number.Size + factor.Size + (BytesPerFactorDigit * exactFactor.Length));
        return ExactSum.Parse(number.Text.Span)?.MultiplyBy(exactFactor) is { } product ? Write(product, work) : null;
    }

    public static int Compare(EditableValue scalar, EditableValue other, Collation collation, WorkBudget work) => scalar.Kind == other.Kind
        ? KeyOf(scalar, collation, work).AsSpan().SequenceCompareTo(KeyOf(other, collation, work))
        : Array.IndexOf(Ranks, scalar.Kind) - Array.IndexOf(Ranks, other.Kind);

    /// <summary>
    /// Returns the same bytes for values that filters call equal. The keys of numbers and of strings sort like the values.
    /// </summary>
    public static byte[] KeyOf(EditableValue value, Collation collation, WorkBudget work)
    {
        work.Read(value.Size);
        if (!value.IsContainer)
        {
            var reader = new Utf8JsonReader(value.Text.Span);
            reader.Read();
            return InstantKey.Of(ValueKey.Of(ref reader), collation);
        }

        using var tree = new JsonTree();
        using var canonical = new CanonicalWriter(tree, work);
        byte[] key = tree.TryParse(value.Text.Span, work) ? [(byte)ValueKey.Kind.Object, .. canonical.Write(JsonTree.Root)] : [];
        return work.IsSpent ? throw new WorkBudgetException() : key;
    }

    private static EditableValue Write(ExactSum number, WorkBudget work)
    {
        var text = Encoding.ASCII.GetBytes(number.ToString());
        work.Read(BytesPerDigit * text.Length);
        return EditableValue.Of(new JsonSlice(text, Depth: 0));
    }
}
