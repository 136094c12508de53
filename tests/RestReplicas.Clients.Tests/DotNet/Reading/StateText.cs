using System.Collections;
using System.Reflection;

namespace RestReplicas.Clients.Tests.DotNet.Reading;

/// <summary>Also compiled into the programs of <c>RoundTripProgramTests</c>.</summary>
internal static class StateText
{
    /// <summary>Describes a value by its type and all its fields, without the serializer.</summary>
    public static string Describe(object? value) => value switch
    {
        null => "null",
        DateTimeOffset time => $"{time:O}",
        string or IFormattable => $"'{value}'",
        IEnumerable elements when IsDefault(value) => $"no {elements.GetType().Name}",
        IEnumerable elements => $"[{string.Join(", ", elements.Cast<object?>().Select(Describe))}]{DescribeFields(value)}",
        _ => value.GetType().IsPrimitive ? $"{value}" : $"{value.GetType().Name}{DescribeFields(value)}",
    };

    private static bool IsDefault(object value) => value.GetType().IsValueType && value.Equals(Activator.CreateInstance(value.GetType()));

    private static string DescribeFields(object value)
    {
        const BindingFlags Own = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
        var types = new[] { value.GetType(), value.GetType().BaseType! }.Where(type => value is not IEnumerable || type.Name == "Page");
        var fields = types.SelectMany(type => type.GetFields(Own));
        return string.Concat(fields.Select(field => $"({field.Name}: {Describe(field.GetValue(value))})"));
    }
}
