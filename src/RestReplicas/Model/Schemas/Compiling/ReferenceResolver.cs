using RestReplicas.Model.Json;

namespace RestReplicas.Model.Schemas.Compiling;

/// <summary>Finds the value to which a <c>$ref</c> refers, within the schema itself.</summary>
internal sealed class ReferenceResolver(JsonTree tree)
{
    private const string Advice = "Put the schema in $defs, and refer to it as #/$defs/name.";

    private readonly string _ownAddress = ReadOwnAddress(tree);

    /// <summary>The children of the containers that references have passed, so that a large <c>$defs</c> is read once.</summary>
    private readonly Dictionary<int, Dictionary<string, int>> _children = [];

    public int Resolve(KeywordValue reference)
    {
        var parts = reference.AsString().Split('#', 2);
        if (parts[0].Length > 0 && parts[0] != _ownAddress)
        {
            throw reference.Refusal($"The keyword $ref refers to another address, and schemas are never fetched. {Advice}");
        }

        var fragment = parts.Length == 2 ? parts[1] : "";
        if (fragment is not ("" or ['/', ..]))
        {
            throw reference.Refusal($"The keyword $ref refers to an anchor, which is not supported. {Advice}");
        }

        var target = JsonTree.Root;
        foreach (var step in FragmentPointer.Parse(fragment))
        {
            if (!tree.IsContainer(target) || !ChildrenOf(target).TryGetValue(step, out target))
            {
                throw reference.Refusal($"The keyword $ref refers to {Wording.Quote(reference.AsText())}, which is not in the schema.");
            }
        }

        return tree.TypeOf(target) is JsonTypes.Object or JsonTypes.Boolean
            ? target
            : throw reference.Refusal($"The keyword $ref refers to {Wording.Types(tree.TypeOf(target))}, not to a schema.");
    }

    private static string ReadOwnAddress(JsonTree tree)
    {
        var id = tree.TypeOf(JsonTree.Root) == JsonTypes.Object ? tree.FindMember(JsonTree.Root, "$id"u8) : null;
        return id is { } value && tree.TypeOf(value) == JsonTypes.String ? tree.StringOf(value).TrimEnd('#') : "";
    }

    private Dictionary<string, int> ChildrenOf(int container)
    {
        if (_children.TryGetValue(container, out var children))
        {
            return children;
        }

        children = _children[container] = [];
        foreach (var child in tree.ChildrenOf(container))
        {
            if (tree.TypeOf(container) == JsonTypes.Object)
            {
                children[tree.StringOf(child)] = child + 1;
            }
            else
            {
                children[children.Count.ToString(CultureInfo.InvariantCulture)] = child;
            }
        }

        return children;
    }
}
