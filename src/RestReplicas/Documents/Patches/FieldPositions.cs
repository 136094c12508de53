using System.Collections.Immutable;

namespace RestReplicas.Documents.Patches;

/// <summary>
/// Finds the fields of a wide object by their names. It is immutable, and shares its memory with the copies for the edited object.
/// Each field keeps the number that it got when it was read or appended. Its position is that number, less the removed fields before it.
/// </summary>
internal sealed record FieldPositions
{
    private readonly Dictionary<string, int> _original;

    public FieldPositions(IReadOnlyList<EditableMember> fields)
    {
        _original = new(fields.Count, StringComparer.Ordinal);
        foreach (var (number, field) in fields.Index())
        {
            _original.TryAdd(field.Name!, number);
        }

        NextNumber = fields.Count;
    }

    private ImmutableDictionary<string, int> Appended { get; init; } = [];

    private ImmutableSortedSet<int> Removed { get; init; } = [];

    private int NextNumber { get; init; }

    /// <summary>Returns the field's position, or a negative number if there is no such field.</summary>
    public int Find(string name)
    {
        if (NumberOf(name) is not { } number)
        {
            return -1;
        }

        var placeAmongRemoved = Removed.IndexOf(number);
        return placeAmongRemoved >= 0 ? -1 : number - ~placeAmongRemoved;
    }

    public FieldPositions Append(string name) => this with { Appended = Appended.SetItem(name, NextNumber), NextNumber = NextNumber + 1 };

    public FieldPositions Remove(string name) => this with { Removed = Removed.Add(NumberOf(name)!.Value) };

    private int? NumberOf(string name) =>
        Appended.TryGetValue(name, out var number) || _original.TryGetValue(name, out number) ? number : null;
}
