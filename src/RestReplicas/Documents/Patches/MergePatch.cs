using RestReplicas.Model.Json;

namespace RestReplicas.Documents.Patches;

/// <summary>Applies a JSON Merge Patch (RFC 7396): members of the patch are set, or removed if null; all others stay.</summary>
public static class MergePatch
{
    /// <summary>The cost of finding and setting a member: as much as parsing this number of bytes.</summary>
    private const long BytesPerMember = 16;

    /// <param name="target">The value to change; null if there is none yet.</param>
    /// <exception cref="WorkBudgetException">The patch takes too much work.</exception>
    public static EditableValue Apply(EditableValue? target, EditableValue patch, WorkBudget work)
    {
        if (patch.Kind != JsonValueKind.Object)
        {
            return patch;
        }

        work.Read(BytesPerMember * patch.Members.Count);

        List<EditableMember> members = target is { Kind: JsonValueKind.Object } ? [.. target.Members] : [];
        var places = new Dictionary<string, int>(StringComparer.Ordinal);
        for (var at = 0; at < members.Count; at++)
        {
            places.Add(members[at].Name!, at);
        }

        var removed = new HashSet<int>();
        foreach (var (key, name, value) in patch.Members)
        {
            var known = places.TryGetValue(name!, out var at);
            if (value.Kind == JsonValueKind.Null)
            {
                if (known)
                {
                    removed.Add(at);
                }
            }
            else if (known)
            {
                members[at] = members[at] with { Value = Apply(members[at].Value, value, work) };
            }
            else
            {
                members.Add(new(key, name, Apply(null, value, work)));
            }
        }

        return EditableValue.Of(JsonValueKind.Object, removed.Count == 0 ? members : [.. members.Where((_, at) => !removed.Contains(at))]);
    }
}
