using System.Linq.Expressions;
using RestReplicas.Client.Members;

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

    /// <summary>An update in the cluster, the clock or a new formula outdates the stored value of a computed property.</summary>
    public static void RefuseComputed(StoredMember member)
    {
        if (!member.IsInUniqueIndex && member.Fields.FirstOrDefault(field => field.IsComputed) is { } computed)
        {
            throw new NotSupportedException(
                $"'{computed.Path}' is not read from the document, so its stored value may be outdated. Select and sort by the "
                + "properties that it is computed from, or keep the value in a property with a setter. To use the stored value all the "
                + "same, pass the query as a string.");
        }
    }

    /// <summary>The compiler's class that holds a captured variable: <c>value(Shop+&lt;&gt;c__DisplayClass0_0).</c></summary>
    [GeneratedRegex(@"value\([^()]*\)\.")]
    private static partial Regex Closure();
}
