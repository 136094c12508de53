using System.Numerics;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Updates;

/// <summary>The range of a number's type. The cluster adds without limit, and the program could not read a sum beyond it.</summary>
internal sealed record NumberLimits(BigInteger Min, BigInteger Max)
{
    /// <summary>Returns null for a <see cref="double"/>, whose range is so wide that it holds any sum of increments.</summary>
    public static NumberLimits? Of(Type type) => type switch
    {
        _ when type == typeof(Int128) => new(Int128.MinValue, Int128.MaxValue),
        _ when type == typeof(UInt128) => new(UInt128.MinValue, UInt128.MaxValue),
        _ when type == typeof(decimal) => new((BigInteger)decimal.MinValue, (BigInteger)decimal.MaxValue),
        _ when type == typeof(float) => new((BigInteger)float.MinValue, (BigInteger)float.MaxValue),
        _ when type == typeof(Half) => new((BigInteger)Half.MinValue, (BigInteger)Half.MaxValue),
        _ => Numbers.RangeOf(Type.GetTypeCode(type)) is var (min, max) ? new((BigInteger)min, (BigInteger)max) : null,
    };

    /// <summary>Returns a number in JSON as an integer, rounded away from zero.</summary>
    public static BigInteger Parse(string json)
    {
        if (BigInteger.TryParse(json, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var whole))
        {
            return whole;
        }

        var number = double.Parse(json, CultureInfo.InvariantCulture);
        return new BigInteger(number < 0 ? Math.Floor(number) : Math.Ceiling(number));
    }

    public bool Contain(BigInteger number) => number >= Min && number <= Max;

    /// <summary>Returns the condition that adding the amount to the stored number leaves the range. A missing one counts as 0.</summary>
    public Condition AreExceeded(StoredMember number, BigInteger amount)
    {
        var (relation, bound) = amount.Sign < 0 ? (FilterOperator.Lt, Min - amount) : (FilterOperator.Gt, Max - amount);
        var ifMissing = Contain(amount) ? Condition.False : Condition.Not(FieldTest.Exists(number.Path));
        return Condition.Or(new FieldTest(number.Path, relation, bound.ToString(CultureInfo.InvariantCulture)), ifMissing);
    }

    /// <summary>Returns the limits as fields of a JSON Patch's <c>increment</c>.</summary>
    public string ToFields() => string.Create(CultureInfo.InvariantCulture, $"\"minimum\":{Min},\"maximum\":{Max}");
}
