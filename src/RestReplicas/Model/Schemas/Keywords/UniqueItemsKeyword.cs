using RestReplicas.Model.Json;

namespace RestReplicas.Model.Schemas.Keywords;

/// <summary><c>uniqueItems</c>, with a hash table of the items' canonical bytes.</summary>
internal sealed class UniqueItemsKeyword() : Keyword(JsonTypes.Array)
{
    private const int ItemCost = 120;
    private const int EmptySlot = -1;

    public override bool Check(Evaluation run, int value)
    {
        var count = run.Document.CountOf(value);
        if (count < 2 || !run.Budget.Spend((long)count * ItemCost))
        {
            return true;
        }

        var buffer = ArrayPool<int>.Shared.Rent(count + 1);
        var offsets = buffer.AsSpan(0, count + 1);
        var items = WriteItems(run, value, offsets);
        var duplicate = run.Budget.Spend(items.Length) ? FindDuplicate(items, offsets) : null;
        ArrayPool<int>.Shared.Return(buffer);
        if (duplicate is var (first, second) && run.WantsFailures)
        {
            run.Report(value, $"The items must be unique, but those at the indexes {first} and {second} are equal.");
        }

        return duplicate is null;
    }

    /// <param name="offsets">Receives where each item begins, and where the last one ends.</param>
    private static ReadOnlySpan<byte> WriteItems(Evaluation run, int array, Span<int> offsets)
    {
        var writer = run.Canonical;
        var position = 0;
        writer.Clear();
        offsets[0] = 0;
        foreach (var item in run.Document.ChildrenOf(array))
        {
            writer.Append(item);
            offsets[++position] = writer.Written.Length;
        }

        return writer.Written;
    }

    private static (int First, int Second)? FindDuplicate(ReadOnlySpan<byte> items, ReadOnlySpan<int> offsets)
    {
        var count = offsets.Length - 1;
        var buffer = ArrayPool<int>.Shared.Rent(2 * count);
        var slots = buffer.AsSpan(0, 2 * count);
        slots.Fill(EmptySlot);
        (int, int)? duplicate = null;
        for (var position = 0; position < count && duplicate is null; position++)
        {
            ref var slot = ref FindSlot(slots, items, offsets, position);
            if (slot != EmptySlot)
            {
                duplicate = (slot, position);
            }

            slot = position;
        }

        ArrayPool<int>.Shared.Return(buffer);
        return duplicate;
    }

    /// <summary>Returns the slot that has the position of an equal item, or else the empty slot in which the item belongs.</summary>
    private static ref int FindSlot(Span<int> slots, ReadOnlySpan<byte> items, ReadOnlySpan<int> offsets, int position)
    {
        var item = items[offsets[position]..offsets[position + 1]];
        var index = (ByteComparer.Instance.GetHashCode(item) & int.MaxValue) % slots.Length;
        while (slots[index] is var other and not EmptySlot && !item.SequenceEqual(items[offsets[other]..offsets[other + 1]]))
        {
            index = (index + 1) % slots.Length;
        }

        return ref slots[index];
    }
}
