namespace RestReplicas.Client.Queries;

/// <summary>Undoes the conversions that the compiler adds when it compares numbers of two types, enumerations or characters.</summary>
internal static class Numbers
{
    public static bool IsInteger(Type type) =>
        (!type.IsEnum && Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.UInt64)
        || type == typeof(Int128)
        || type == typeof(UInt128);

    public static bool IsNumber(Type type) =>
        IsInteger(type) || type == typeof(decimal) || type == typeof(double) || type == typeof(float) || type == typeof(Half);

    /// <summary>Whether a conversion keeps the value, as C#'s implicit ones do. An enumeration counts as its underlying type.</summary>
    public static bool IsWidening(Type from, Type to)
    {
        var source = Type.GetTypeCode(from);
        var target = Type.GetTypeCode(to);
        if (RangeOf(source) is not { } narrow)
        {
            return source == TypeCode.Single && target == TypeCode.Double;
        }

        return RangeOf(target) is { } wide
            ? wide.Min <= narrow.Min && wide.Max >= narrow.Max
            : target is TypeCode.Single or TypeCode.Double or TypeCode.Decimal;
    }

    /// <summary>Converts a value to the type of a member. Returns null if values of the two types cannot be compared.</summary>
    public static NearestValue? Fit(object value, Type type)
    {
        if (value is double.NaN or float.NaN)
        {
            return new(null, 0);
        }

        if (type.IsInstanceOfType(value) && !IsInfinite(value))
        {
            return new(value, 0);
        }

        if (value.GetType() != type && !IsWidening(type, value.GetType()))
        {
            return null;
        }

        var number = Convert.ChangeType(value, Type.GetTypeCode(value.GetType()), CultureInfo.InvariantCulture);
        if (ConvertInRange(number, Type.GetTypeCode(type)) is not { } nearest)
        {
            return new(null, Convert.ToDouble(number, CultureInfo.InvariantCulture) > 0 ? -1 : 1);
        }

        var widened = Convert.ChangeType(nearest is char letter ? (int)letter : nearest, number.GetType(), CultureInfo.InvariantCulture);
        return new(type.IsEnum ? Enum.ToObject(type, nearest) : nearest, Math.Sign(((IComparable)widened).CompareTo(number)));
    }

    public static bool IsInfinite(object? value) =>
        value is double.PositiveInfinity or double.NegativeInfinity or float.PositiveInfinity or float.NegativeInfinity;

    private static object? ConvertInRange(object number, TypeCode code)
    {
        try
        {
            var source = code == TypeCode.Char ? Convert.ToInt32(number, CultureInfo.InvariantCulture) : number;
            var converted = Convert.ChangeType(source, code, CultureInfo.InvariantCulture);
            return IsInfinite(converted) ? null : converted;
        }
        catch (OverflowException)
        {
            return null;
        }
    }

    /// <summary>Returns null for a type that is not an integer or a character.</summary>
    public static (decimal Min, decimal Max)? RangeOf(TypeCode code) => code switch
    {
        TypeCode.SByte => (sbyte.MinValue, sbyte.MaxValue),
        TypeCode.Byte => (byte.MinValue, byte.MaxValue),
        TypeCode.Int16 => (short.MinValue, short.MaxValue),
        TypeCode.UInt16 or TypeCode.Char => (ushort.MinValue, ushort.MaxValue),
        TypeCode.Int32 => (int.MinValue, int.MaxValue),
        TypeCode.UInt32 => (uint.MinValue, uint.MaxValue),
        TypeCode.Int64 => (long.MinValue, long.MaxValue),
        TypeCode.UInt64 => (ulong.MinValue, ulong.MaxValue),
        _ => null,
    };
}

/// <summary>The value of a member's type that is nearest to a given value: 2 for an <c>int</c> and 2.4.</summary>
/// <param name="Value">Null if the given value is outside the type's range, or NaN.</param>
/// <param name="Side">-1 if the nearest value is less than the given one, 1 if it is greater, and otherwise 0.</param>
internal sealed record NearestValue(object? Value, int Side)
{
    public bool IsExact => Value is not null && Side == 0;
}
