using System.Text.Unicode;
using RestReplicas.Model.Json;

namespace RestReplicas.Model.Schemas.Compiling;

/// <summary>The JSON of a schema while it is compiled, and the budget for that.</summary>
internal sealed class SchemaSource : IDisposable
{
    private const long CompilationBudget = 300_000_000;

    public SchemaSource() => Canonical = new(Tree, Budget);

    public JsonTree Tree { get; } = new();

    public WorkBudget Budget { get; } = new(CompilationBudget);

    public CanonicalWriter Canonical { get; }

    public void Parse(ReadOnlySpan<byte> json)
    {
        if (json.Length > CompiledSchema.MaxBytes)
        {
            throw new SchemaRefusedException(new("#", "The schema is longer than 1 MiB."));
        }

        if (!Utf8.IsValid(json))
        {
            throw new SchemaRefusedException(new("#", "The schema is not valid UTF-8."));
        }

        try
        {
            Tree.TryParse(json, Budget);
        }
        catch (JsonException e)
        {
            var place = $"line {e.LineNumber + 1}, byte {e.BytePositionInLine + 1}";
            throw new SchemaRefusedException(new("#", $"The schema is not valid JSON ({place})."));
        }

        RefuseDuplicateKeys();
    }

    /// <summary>Returns the exception that refuses the schema because of one of its values.</summary>
    public SchemaRefusedException Refusal(int value, string detail) => new(new(FragmentPointer.To(Tree, value), detail));

    /// <summary>Pays for work on a value, and refuses the schema if this or earlier work was too much.</summary>
    public void Spend(long work, int value)
    {
        if (!Budget.Spend(work))
        {
            throw Refusal(value, "The schema is too large or too deeply nested. Define parts that occur repeatedly once, in $defs.");
        }
    }

    public void Dispose()
    {
        Canonical.Dispose();
        Tree.Dispose();
    }

    private void RefuseDuplicateKeys()
    {
        for (var value = JsonTree.Root; value < Tree.Size; value++)
        {
            if (Tree.TypeOf(value) != JsonTypes.Object || Tree.CountOf(value) < 2)
            {
                continue;
            }

            var names = new ByteTable<bool>();
            foreach (var name in Tree.ChildrenOf(value))
            {
                if (!names.TryAdd(Tree.TextOf(name), true))
                {
                    throw Refusal(name, $"The object has the key {Wording.Quote(Tree.TextOf(name))} twice. Write it once.");
                }
            }
        }
    }
}
