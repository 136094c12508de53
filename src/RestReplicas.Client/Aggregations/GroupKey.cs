using System.Linq.Expressions;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Members;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Aggregations;

/// <summary>The key of <c>GroupBy</c>. Until the end, a key is the array of the values of its parts.</summary>
/// <param name="Constructor">Creates a key of several parts; null for a single value.</param>
internal sealed record GroupKey(IReadOnlyList<KeyPart> Parts, ConstructorInfo? Constructor) : IComparer<object?[]>
{
    public static GroupKey None { get; } = new([], Constructor: null);

    public static GroupKey Of(LambdaExpression key, StoredMember row)
    {
        var members = new MemberFinder(key, row);
        return key.Body is NewExpression several
            ? new([.. several.Arguments.Select(part => KeyPart.Of(part, members))], several.Constructor)
            : new([KeyPart.Of(key.Body, members)], Constructor: null);
    }

    public TKey Create<TKey>(object?[] values) => (Constructor?.Invoke(values) ?? values[0]) is TKey key ? key : default!;

    public int Compare(object?[]? x, object?[]? y) =>
        Parts.Select((part, index) => part.Compare(x![index], y![index])).FirstOrDefault(order => order != 0);
}

/// <param name="Date">Null if the key has the member's whole value.</param>
internal sealed record KeyPart(StoredMember Member, DatePart? Date)
{
    /// <summary>Whether the cluster's groups are final. The client merges days into months, and an enum's numbers with its names.</summary>
    public bool IsGroupedAsStored =>
        Member.IsText
        || Member.IsPlainNumber
        || (!Member.HasOwnConverter && (Member.ValueType == typeof(Guid) || Member.ValueType == typeof(bool)));

    public static KeyPart Of(Expression expression, MemberFinder members)
    {
        if ((DatePart.Find(expression, members) ?? DatePart.FindWeek(expression, members)) is { } date)
        {
            return new(date.Time, date);
        }

        var member = members.Find(expression);
        return member is { Kind: JsonTypeInfoKind.None, Writer: null } && expression.Type.IsAssignableFrom(member.Type)
            ? new(member, Date: null)
            : throw Unsupported.Because(expression, "A key consists of stored values, without objects, lists and conversions.");
    }

    /// <summary>Returns the part's value in a document or an element that was read.</summary>
    public object? ValueIn(object? row)
    {
        var value = Member.ValueIn(outer: null, row);
        return value == StoredMember.Unreachable ? null : Date?.Of(value) ?? value;
    }

    /// <summary>Returns the part's value in a group of the cluster, which groups times by their days.</summary>
    public object? Read(JsonElement json)
    {
        if (json.ValueKind == JsonValueKind.Null)
        {
            return null;
        }

        return Date is null ? Member.Read(json.GetRawText()) : Date.Of(DateTime.Parse(json.GetString()!, CultureInfo.InvariantCulture));
    }

    public int Compare(object? one, object? other) => (one ?? other) is IComparable
        ? Comparisons.Compare(one, other)
        : string.CompareOrdinal(Member.Write(one), Member.Write(other));
}
