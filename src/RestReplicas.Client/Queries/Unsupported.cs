using System.Linq.Expressions;

namespace RestReplicas.Client.Queries;

/// <summary>Creates the exception for an expression that the cluster cannot evaluate.</summary>
internal static partial class Unsupported
{
    public const string WriteAlways = "To store it always, give the member [JsonIgnore(Condition = JsonIgnoreCondition.Never)].";

    public const string UseText = "For what the stored JSON allows, pass a filter as text to Where or ListAsync.";

    /// <param name="reason">Whole sentences: why, and what to write instead.</param>
    public static NotSupportedException Because(Expression expression, string reason) =>
        new($"The cluster cannot evaluate '{Closure().Replace(expression.ToString(), "")}'. {reason}");

    /// <summary>The compiler's class that holds a captured variable: <c>value(Shop+&lt;&gt;c__DisplayClass0_0).</c></summary>
    [GeneratedRegex(@"value\([^()]*\)\.")]
    private static partial Regex Closure();
}
