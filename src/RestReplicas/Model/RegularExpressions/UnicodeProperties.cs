using CodePointRange = (int First, int Last);

namespace RestReplicas.Model.RegularExpressions;

/// <summary>The sets that <c>\p{…}</c> names. General categories are those of the runtime.</summary>
internal static class UnicodeProperties
{
    /// <summary>In the order of <see cref="UnicodeCategory"/>.</summary>
    private static readonly string[] Categories =
        "Lu Ll Lt Lm Lo Mn Mc Me Nd Nl No Zs Zl Zp Cc Cf Cs Co Pc Pd Ps Pe Pi Pf Po Sm Sc Sk So Cn".Split(' ');

    private static readonly Dictionary<string, string> ShortNames = """
        Letter=L Cased_Letter=LC Uppercase_Letter=Lu Lowercase_Letter=Ll Titlecase_Letter=Lt Modifier_Letter=Lm Other_Letter=Lo
        Mark=M Combining_Mark=M Nonspacing_Mark=Mn Spacing_Mark=Mc Enclosing_Mark=Me
        Number=N Decimal_Number=Nd digit=Nd Letter_Number=Nl Other_Number=No
        Separator=Z Space_Separator=Zs Line_Separator=Zl Paragraph_Separator=Zp
        Other=C Control=Cc cntrl=Cc Format=Cf Surrogate=Cs Private_Use=Co Unassigned=Cn
        Punctuation=P punct=P Connector_Punctuation=Pc Dash_Punctuation=Pd Open_Punctuation=Ps Close_Punctuation=Pe
        Initial_Punctuation=Pi Final_Punctuation=Pf Other_Punctuation=Po
        Symbol=S Math_Symbol=Sm Currency_Symbol=Sc Modifier_Symbol=Sk Other_Symbol=So
        """
        .Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries)
        .Select(pair => pair.Split('='))
        .ToDictionary(pair => pair[0], pair => pair[1]);

    private static readonly Dictionary<string, string> EmojiAliases = new()
    {
        ["EBase"] = "Emoji_Modifier_Base",
        ["EComp"] = "Emoji_Component",
        ["EMod"] = "Emoji_Modifier",
        ["EPres"] = "Emoji_Presentation",
        ["ExtPict"] = "Extended_Pictographic",
        ["RI"] = "Regional_Indicator",
    };

    private static readonly Lazy<List<CodePointRange>[]> RangesByCategory = new(ReadCategories);

    /// <summary>Holds only names that exist.</summary>
    private static readonly ConcurrentDictionary<string, CodePointSet> Known = new();

    /// <summary>Returns null if the property is not supported.</summary>
    public static CodePointSet? Find(string name)
    {
        if (Known.TryGetValue(name, out var known))
        {
            return known;
        }

        var ranges = name.Split('=') switch
        {
            ["General_Category" or "gc", var category] => FindCategory(category),
            ["Script" or "sc", var script] => FindInTable(UnicodeTables.Scripts, script),
            [var property] => FindBinary(EmojiAliases.GetValueOrDefault(property, property)) ?? FindCategory(property),
            _ => null,
        };
        return ranges is null ? null : Known.GetOrAdd(name, new CodePointSet(ranges));
    }

    private static List<CodePointRange>? FindBinary(string name) =>
        FindInTable(UnicodeTables.BinaryProperties, name) ?? FindInTable(UnicodeTables.EmojiModifiers, name);

    private static List<CodePointRange>? FindCategory(string name)
    {
        var shortName = ShortNames.GetValueOrDefault(name, name);
        var ranges = Categories.Index()
            .Where(category => Includes(shortName, category.Item))
            .SelectMany(category => RangesByCategory.Value[category.Index])
            .ToList();
        return ranges.Count == 0 ? null : ranges;
    }

    private static bool Includes(string group, string category) =>
        group == category || group == category[..1] || (group == "LC" && category is "Lu" or "Ll" or "Lt");

    private static List<CodePointRange>? FindInTable(Dictionary<string, string> table, string name) =>
        table.GetValueOrDefault(name)?.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries)
            .Select(range => range.Split('-'))
            .Select(ends => (Convert.ToInt32(ends[0], 16), Convert.ToInt32(ends[^1], 16)))
            .ToList();

    private static List<CodePointRange>[] ReadCategories()
    {
        var ranges = Array.ConvertAll(Categories, _ => new List<CodePointRange>());
        for (var first = 0; first <= CodePointSet.MaxCodePoint;)
        {
            var category = CharUnicodeInfo.GetUnicodeCategory(first);
            var last = first;
            while (last < CodePointSet.MaxCodePoint && CharUnicodeInfo.GetUnicodeCategory(last + 1) == category)
            {
                last++;
            }

            ranges[(int)category].Add((first, last));
            first = last + 1;
        }

        return ranges;
    }
}
