using System.Collections;
using System.Linq.Expressions;
using RestReplicas.Client.Json;

namespace RestReplicas.Client.Queries;

/// <summary>Translates the methods of strings and collections.</summary>
internal sealed partial class PredicateTranslator
{
    private const string KnownMethods =
        "Filters exist for Equals, StartsWith, Contains, IsNullOrEmpty, Any, All and ContainsKey, without a comparer.";

    private const string OnlyOrdinal =
        "Texts are compared ordinally. For equality in any case, store the text in lower case in a member of its own, and compare that. "
        + "To search, use Where($\"name[like]={text}\"): it ignores case and accents, but also matches parts of a text.";

    private static bool IsLinq(MethodCallExpression call) => call.Method.DeclaringType == typeof(Enumerable);

    /// <summary>A method of the program's own may mean anything, whatever its name.</summary>
    private static bool IsOfDotNet(MethodCallExpression call) =>
        call.Method.DeclaringType?.Namespace?.Split('.') is ["System", ..];

    /// <summary>Whether a set finds a text in another case, as one with <see cref="StringComparer.OrdinalIgnoreCase"/> does.</summary>
    private static bool IgnoresCase(IEnumerable values)
    {
        if (values is not ICollection<string> texts || values is IList)
        {
            return false;
        }

        var variants = texts.OfType<string>().SelectMany(text => new[] { text.ToUpperInvariant(), text.ToLowerInvariant() });
        return variants.Except(texts, StringComparer.Ordinal).Any(texts.Contains);
    }

    private static StoredMember EachOf(StoredMember array, Type type) =>
        MemberFinder.ItemOf(array, type, "") with { Names = array.Names, IsEach = true };

    /// <summary>Returns the conditions for "an element meets the predicate".</summary>
    private static List<Condition> AnyElement(
        Expression source, StoredMember array, StoredMember each, List<Condition> predicate, bool isNegated)
    {
        if (predicate is [])
        {
            return Comparisons.AtLeast(source, array, 1, isNegated);
        }

        if (predicate is [Never])
        {
            return Logic.Constant(source, isNegated);
        }

        // Each filter would be free to choose another element, so there can be only one.
        var filters = ValueFilters.Of(predicate);
        if (filters is not [{ Operator: not ("ne" or "exists"), Paths: [var path] } filter]
            || path != each.Path
            || filter.Values.Contains("null")
            || (isNegated && filter.Operator != "in"))
        {
            throw Unsupported.Because(
                source, "A filter finds arrays that have an element which meets one comparison, or that have none of some values.");
        }

        return isNegated ? [.. filter.Values.Select(value => new Filter(source, each, "ne", value))] : [filter with { Source = source }];
    }

    private List<Condition> Call(MethodCallExpression call, bool isNegated)
    {
        Expression[] operands = call.Object is null ? [.. call.Arguments] : [call.Object, .. call.Arguments];
        if (call.Method.DeclaringType == typeof(string))
        {
            return Text(call, WithoutOrdinal(call, operands), isNegated);
        }

        return (call.Method.Name, operands) switch
        {
            ("Equals", [var left, var right]) when call.Object is not null || IsOfDotNet(call) => Equality(call, left, right, isNegated),
            ("Contains", [var values, var value, ..]) when Evaluator.IsStaticContains(call) =>
                Contains(call, Evaluator.WithoutSpan(values), value, isNegated),
            ("Contains", [var values, var value]) when IsOfDotNet(call) => Contains(call, values, value, isNegated),
            ("ContainsKey", [var entries, var key]) when IsOfDotNet(call) && members.UsesDocument(entries) =>
                [Filter.Exists(call, members.FindItem(entries, key, typeof(object), call), !isNegated)],
            ("Any", [var array]) when IsLinq(call) => Comparisons.AtLeast(call, members.FindArray(array), 1, isNegated),
            ("Any" or "Exists", [var array, LambdaExpression predicate]) when IsOfDotNet(call) && members.UsesDocument(array) =>
                Any(call, array, predicate, isPredicateNegated: false, isNegated),
            ("All" or "TrueForAll", [var array, LambdaExpression predicate]) when IsOfDotNet(call) && members.UsesDocument(array) =>
                Any(call, array, predicate, isPredicateNegated: true, !isNegated),
            _ => throw Unsupported.Because(call, KnownMethods),
        };
    }

    private Expression[] WithoutOrdinal(MethodCallExpression call, Expression[] operands)
    {
        if (operands[^1].Type != typeof(StringComparison))
        {
            return operands;
        }

        return members.ValueOf(operands[^1], call) is StringComparison.Ordinal
            ? operands[..^1]
            : throw Unsupported.Because(call, OnlyOrdinal);
    }

    private List<Condition> Text(MethodCallExpression call, Expression[] operands, bool isNegated) => (call.Method.Name, operands) switch
    {
        ("Equals", [var left, var right]) => Equality(call, left, right, isNegated),
        ("IsNullOrEmpty", [var text]) => Logic.OneOf(call, members.Find(text), [null, ""], isNegated),
        ("StartsWith", [var text, var part]) => [TextFilter(call, text, "prefix", part, isNegated)],
        ("Contains", [var text, var part]) => [TextFilter(call, text, "contains", part, isNegated)],
        _ => throw Unsupported.Because(call, KnownMethods),
    };

    private Filter TextFilter(Expression source, Expression text, string @operator, Expression part, bool isNegated)
    {
        if (isNegated || !members.UsesDocument(text))
        {
            throw Unsupported.Because(source, "A filter finds the members that have a given part, but not the opposite.");
        }

        var member = members.Find(text);
        if (!member.IsText)
        {
            throw Unsupported.Because(source, $"A converter writes the member. {Unsupported.UseText}");
        }

        var value = members.ValueOf(part, source) ?? throw Unsupported.Because(source, "The text to look for is null.");
        return new(source, member, @operator, JsonText.Quote(value.ToString()!));
    }

    /// <summary>Translates both <c>skus.Contains(p.Sku)</c> and <c>p.Tags.Contains(tag)</c>.</summary>
    private List<Condition> Contains(Expression source, Expression collection, Expression item, bool isNegated)
    {
        if (members.UsesDocument(collection))
        {
            var array = members.FindArray(collection);
            var each = EachOf(array, item.Type);
            var isEqual = Comparisons.Equal(source, each, [members.ValueOf(item, source)], isNegated: false);
            return AnyElement(source, array, each, isEqual, isNegated);
        }

        if (collection.Type.IsByRefLike || Evaluator.Evaluate(collection) is not IEnumerable values)
        {
            throw Unsupported.Because(source, "The values are null, or not a collection.");
        }

        if (IgnoresCase(values))
        {
            throw Unsupported.Because(source, $"The collection ignores case. {OnlyOrdinal}");
        }

        return Comparisons.Equal(source, members.Find(item), values.Cast<object?>(), isNegated);
    }

    private List<Condition> Any(
        Expression source, Expression collection, LambdaExpression predicate, bool isPredicateNegated, bool isNegated)
    {
        var array = members.FindArray(collection);
        var each = EachOf(array, predicate.Parameters[0].Type);
        members.Bind(predicate, each);
        return AnyElement(source, array, each, Translate(predicate.Body, isPredicateNegated), isNegated);
    }
}
