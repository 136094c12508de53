using RestReplicas.Common;

namespace RestReplicas.Documents.Guard;

/// <summary>How far the searches of the guard have come.</summary>
/// <param name="Rules">The number of rules. A request that continues with another number of them begins again.</param>
/// <param name="Rule">The number of the rule whose search runs.</param>
/// <param name="After">The id after which that search continues.</param>
public sealed record GuardPlace(int Rules, int Rule, RuleSearch Search, string After)
{
    public static GuardPlace Start { get; } = new(Rules: 0, Rule: 0, RuleSearch.Excuse, After: "");

    internal static GuardPlace Read(ByteReader reader) => new(reader.Int(), reader.Int(), (RuleSearch)reader.Byte(), reader.Text());

    internal void Write(ByteWriter writer)
    {
        writer.Int(Rules);
        writer.Int(Rule);
        writer.Byte((byte)Search);
        writer.Text(After);
    }

    internal GuardPlace NextRule() => new(Rules, Rule + 1, RuleSearch.Excuse, After: "");

    internal GuardPlace NextSearch() => new(Rules, Rule, Search + 1, After: "");
}

/// <summary>The searches of one rule, in their order. The first usually ends at once, and so saves the others.</summary>
public enum RuleSearch
{
    Excuse,
    AnyMatch,
    Shown,
}
