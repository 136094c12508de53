using System.Linq.Expressions;

namespace RestReplicas.Client.Queries;

/// <summary>Creates the exception for an expression that the cluster cannot evaluate.</summary>
internal static partial class Unsupported
{
    public const string WriteAlways = "To store it always, give the property [JsonIgnore(Condition = JsonIgnoreCondition.Never)].";

    /// <summary>The advice that never selects other documents, as a similar filter or several smaller queries might.</summary>
    public const string FilterInProgram =
        "You can read the documents and test them in your program, and then change or delete each one by its id, with ifVersion.";

    public static NotSupportedException InPredicate(Expression expression, string reason) =>
        Because(expression, $"{reason} {FilterInProgram}");

    /// <param name="reason">Whole sentences: why, and what to write instead.</param>
    public static NotSupportedException Because(Expression expression, string reason) =>
        new($"The cluster cannot evaluate '{Closure().Replace(expression.ToString(), "")}'. {reason}");

    /// <summary>The compiler's class that holds a captured variable: <c>value(Shop+&lt;&gt;c__DisplayClass0_0).</c></summary>
    [GeneratedRegex(@"value\([^()]*\)\.")]
    private static partial Regex Closure();
}
