namespace RestReplicas.Model.Schemas.Keywords;

/// <summary>A schema or a subschema. References form cycles, so a node exists before the compiler sets its keywords.</summary>
/// <param name="source">The value in the schema's text, for errors while it is compiled.</param>
internal sealed class SchemaNode(int source)
{
    private const int MaxFollowedReferences = 4;

    public int Source { get; } = source;

    /// <summary>In the order of checking: cheap ones first.</summary>
    public Keyword[] Keywords { get; set; } = [];

    public bool IsFalse => Keywords is [FalseKeyword];

    /// <summary>Returns a keyword that each fitting value obeys: one of this schema, or of a schema to which it refers.</summary>
    public T? Find<T>()
        where T : Keyword
    {
        var node = this;
        for (var followed = 0; node is not null && followed <= MaxFollowedReferences; followed++)
        {
            if (node.FindOwn<T>() is { } keyword)
            {
                return keyword;
            }

            node = node.FindOwn<AllOfKeyword>()?.First;
        }

        return null;
    }

    private T? FindOwn<T>()
        where T : Keyword => (T?)Array.Find(Keywords, keyword => keyword is T);
}
