using System.Linq.Expressions;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Queries;

/// <summary>The <c>Date</c>, <c>Year</c> or <c>Month</c> of a time. The cluster finds it at the beginning of the stored string.</summary>
internal sealed record DatePart(StoredMember Time, string Name)
{
    private static readonly Type[] Times = [typeof(DateTime), typeof(DateTimeOffset), typeof(DateOnly)];

    /// <summary>Returns null for other expressions.</summary>
    public static DatePart? Find(Expression expression, MemberFinder members) =>
        Evaluator.WithoutLifting(expression) is MemberExpression { Member.Name: "Date" or "Year" or "Month", Expression: { } owner } part
        && Times.Contains(owner.Type)
        && members.Find(owner) is { HasOwnConverter: false } time
            ? new(time, part.Member.Name)
            : null;

    /// <summary>Finds <c>ISOWeek.GetYear</c> and <c>GetWeekOfYear</c>, which only a group's key can have; otherwise null.</summary>
    public static DatePart? FindWeek(Expression expression, MemberFinder members)
    {
        if (Evaluator.WithoutLifting(expression) is not MethodCallExpression { Arguments: [var day] } call
            || call.Method.DeclaringType != typeof(ISOWeek)
            || !Times.Contains(day.Type))
        {
            return null;
        }

        while (day is MemberExpression { Member.Name: "Date" or "DateTime", Expression: { } owner } && Times.Contains(owner.Type))
        {
            day = owner;
        }

        return members.Find(day) is { HasOwnConverter: false } time ? new(time, call.Method.Name) : null;
    }

    /// <summary>Returns the part of a time.</summary>
    public object? Of(object? time) => time switch
    {
        DateTimeOffset instant => Of(instant.DateTime),
        DateOnly day => Of(day.ToDateTime(TimeOnly.MinValue)),
        DateTime clock when Name == "Year" => clock.Year,
        DateTime clock when Name == "Month" => clock.Month,
        DateTime clock when Name == nameof(ISOWeek.GetYear) => ISOWeek.GetYear(clock),
        DateTime clock when Name == nameof(ISOWeek.GetWeekOfYear) => ISOWeek.GetWeekOfYear(clock),
        DateTime clock => clock.Date,
        _ => null,
    };

    /// <summary>No range has the same month of all years. A condition on the year beside this one can use an index.</summary>
    public Condition InMonths(Func<object, bool> includes)
    {
        var months = Enumerable.Range(1, 12).Where(month => includes(month)).Select(month => $"{month:D2}").ToList();
        var stored = months is [] ? Condition.False : Patterns.Test(Time.Path, $"^[0-9]{{4}}-({string.Join('|', months)})-");
        return new ValueTest(stored, other => Of(other) is { } month && includes(month)).On(Time);
    }

    public Condition Range(Expression source, Relation relation, object? value)
    {
        if (value is null)
        {
            return Condition.False;
        }

        if (Name == "Month")
        {
            return InMonths(month => relation.Holds(Comparisons.Compare(month, value)));
        }

        object nearest = value is DateTime time ? time.Date : Math.Clamp((int)value, 1, DateTime.MaxValue.Year);
        var exact = relation.To(new(nearest, Comparisons.Compare(nearest, value)));
        var prefix = ((IFormattable)nearest).ToString(value is DateTime ? "yyyy-MM-dd" : "0000", CultureInfo.InvariantCulture);

        // A tilde sorts after all that can follow the prefix.
        var bound = exact is Relation.Greater or Relation.LessOrEqual ? $"{prefix}~" : prefix;
        var stored = new FieldTest(Time.Path, exact.Operator(), JsonText.Quote(bound));
        return new ValueTest(stored, other => Of(other) is { } part && relation.Holds(Comparisons.Compare(part, value))).On(Time);
    }
}
