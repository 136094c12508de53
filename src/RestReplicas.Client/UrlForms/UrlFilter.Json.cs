using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.UrlForms;

// Translates a filter back to JSON.
internal sealed partial record UrlFilter
{
    /// <summary>Returns a condition in JSON that holds for every document that this filter selects.</summary>
    /// <remarks>A URL filter does not look into arrays, so its negation holds for every array.</remarks>
    public Condition ToCondition() => (Operator, Values) switch
    {
        (FilterOperator.Exists, ["true"]) => FieldTest.Exists(Path),
        (FilterOperator.Exists, _) => Or(Not(FieldTest.Exists(Path)), CrossesArray()),
        (FilterOperator.Ne, _) => And(HasValue().Leaves().Select(test => Or(Not(test), FieldTest.HasType(Path, "array"), CrossesArray()))),
        _ => HasValue(),
    };

    [GeneratedRegex(@"(\\.|[^.\\])+", RegexOptions.ExplicitCapture)]
    private static partial Regex NameInPath();

    /// <summary>A value without quotes also matches the string with the same characters.</summary>
    private Condition HasValue()
    {
        var strings = Values.Where(value => !value.StartsWith('"')).Select(JsonText.Quote);
        var isNull = Values.Contains("null") ? FieldTest.HasType(Path, "null") : False;
        return Or(isNull, FieldTest.In(Path, Values.Except(["null"]).Concat(strings)));
    }

    /// <summary>Returns the condition that the path meets an array where it expects an object.</summary>
    public Condition CrossesArray()
    {
        var innerNames = NameInPath().Matches(Path).Skip(1).Where(name => !name.Value.All(char.IsAsciiDigit));
        return Or(innerNames.Select(name => FieldTest.HasType(Path[..(name.Index - 1)], "array")));
    }
}
