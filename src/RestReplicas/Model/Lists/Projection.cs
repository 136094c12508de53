using RestReplicas.Model.Json;

namespace RestReplicas.Model.Lists;

/// <summary>
/// Reduces a document to the members that <c>fields</c> names. The bytes of their values and their order stay the same. In an array, a
/// number selects one element, as in a filter; any other name applies to every object in the array.
/// </summary>
public sealed class Projection
{
    public const int MaxPaths = 32;

    private readonly Dictionary<byte[], Projection> _members = new(ByteComparer.Instance);

    /// <summary>The members whose names are numbers, by the index that they select in an array.</summary>
    private readonly Dictionary<int, Projection> _elements = [];

    /// <summary>Whether a path ends here, so that the whole value stays.</summary>
    private bool _isWhole;

    private bool _hasOnlyNumbers = true;

    public Projection(IEnumerable<FieldPath> paths)
    {
        foreach (var path in paths)
        {
            var end = this;
            foreach (var name in path.Names)
            {
                end = end.Include(name);
            }

            end._isWhole = true;
        }
    }

    /// <param name="body">A document.</param>
    public ReadOnlyMemory<byte> Of(ReadOnlyMemory<byte> body)
    {
        var reduced = new ArrayBufferWriter<byte>();
        Write(body, reduced);
        return reduced.WrittenSpan.ToArray();
    }

    private Projection Include(string name)
    {
        var key = Encoding.UTF8.GetBytes(name);
        if (!_members.TryGetValue(key, out var member))
        {
            _members[key] = member = new([]);
        }

        if (FieldPath.IndexOf(name) is { } index)
        {
            _elements[index] = member;
        }
        else
        {
            _hasOnlyNumbers = false;
        }

        return member;
    }

    private void Write(ReadOnlyMemory<byte> container, ArrayBufferWriter<byte> reduced)
    {
        var isObject = JsonSlice.KindOf(container.Span) == JsonValueKind.Object;
        reduced.Write(isObject ? "{"u8 : "["u8);
        ReadOnlySpan<byte> separator = default;
        foreach (var (name, value, selected) in Select(container, isObject))
        {
            reduced.Write(separator);
            separator = ","u8;
            if (isObject)
            {
                reduced.Write(name.Span);
                reduced.Write(":"u8);
            }

            if (selected._isWhole)
            {
                reduced.Write(value.Span);
            }
            else
            {
                selected.Write(value, reduced);
            }
        }

        reduced.Write(isObject ? "}"u8 : "]"u8);
    }

    /// <summary>Returns the children that stay. They are written afterwards, so that only one level at a time has a tree.</summary>
    private List<Child> Select(ReadOnlyMemory<byte> container, bool isObject)
    {
        using var tree = JsonTree.ParseTop(container);
        var kept = new List<Child>();
        var index = 0;
        foreach (var child in tree.ChildrenOf(JsonTree.Root))
        {
            var value = isObject ? child + 1 : child;
            var selected = isObject ? OfMember(tree.TextOf(child)) : OfElement(index++);
            if (selected is not null && (selected._isWhole || tree.IsContainer(value)))
            {
                kept.Add(new(isObject ? tree.SliceOf(child).Text : default, tree.SliceOf(value).Text, selected));
            }
        }

        return kept;
    }

    private Projection? OfMember(ReadOnlySpan<byte> name) =>
        _members.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name, out var member) ? member : null;

    /// <summary>The selection for an element of an array. If all names are numbers, other elements are left out.</summary>
    private Projection? OfElement(int index) => _elements.GetValueOrDefault(index) ?? (_hasOnlyNumbers ? null : this);

    /// <param name="Name">As it was written; empty in an array.</param>
    private readonly record struct Child(ReadOnlyMemory<byte> Name, ReadOnlyMemory<byte> Value, Projection Selected);
}
