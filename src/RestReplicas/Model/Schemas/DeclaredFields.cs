using RestReplicas.Model.Schemas.Keywords;

namespace RestReplicas.Model.Schemas;

/// <summary>Finds the fields that a schema names in <c>properties</c> or <c>required</c>, also in references and alternatives.</summary>
internal static class DeclaredFields
{
    /// <param name="names">A path as filters have it: it goes on in the elements of an array, with or without a position.</param>
    public static bool Contain(SchemaNode root, IReadOnlyList<string> names)
    {
        List<SchemaNode> schemas = [root];
        var isRequired = false;
        foreach (var name in names)
        {
            var key = Encoding.UTF8.GetBytes(name);
            var keywords = KeywordsOf(schemas);
            isRequired = keywords.OfType<RequiredKeyword>().Any(required => required.Names.Find(key));
            schemas = [.. keywords.OfType<PropertiesKeyword>().Select(properties => properties.Named.Find(key)).OfType<SchemaNode>()];
            if (name.All(char.IsAsciiDigit))
            {
                schemas.AddRange(keywords.OfType<ItemsKeyword>().SelectMany(items => items.Schemas));
            }
        }

        return isRequired || schemas.Count > 0;
    }

    /// <summary>Returns the keywords for a value and for its elements. References may form cycles, so each schema is read once.</summary>
    private static List<Keyword> KeywordsOf(List<SchemaNode> schemas)
    {
        var seen = new HashSet<SchemaNode>();
        var keywords = schemas.Where(seen.Add).SelectMany(schema => schema.Keywords).ToList();
        for (var i = 0; i < keywords.Count; i++)
        {
            var inner = keywords[i] is ItemsKeyword items ? items.Schemas : keywords[i].InPlaceSchemas;
            keywords.AddRange(inner.Where(seen.Add).SelectMany(schema => schema.Keywords));
        }

        return keywords;
    }
}
