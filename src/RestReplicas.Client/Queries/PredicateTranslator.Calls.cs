using System.Collections;
using System.Linq.Expressions;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Queries;

// Translates the methods of collections.
internal sealed partial class PredicateTranslator
{
    private const string UnknownMethod = "It has no filter for this method, or for these arguments.";

    /// <summary>A method of the program's own may mean anything, whatever its name.</summary>
    private static bool IsOfDotNet(MethodCallExpression call) => call.Method.DeclaringType?.Namespace?.Split('.') is ["System", ..];

    /// <summary>Returns the instance and the arguments, without the <see cref="StringComparison"/> of a string's method.</summary>
    private static Expression[] OperandsOf(MethodCallExpression call)
    {
        Expression[] operands = call.Object is null ? [.. call.Arguments] : [call.Object, .. call.Arguments];
        return call.Method.DeclaringType == typeof(string) && operands[^1].Type == typeof(StringComparison) ? operands[..^1] : operands;
    }

    /// <summary>Whether a set finds a string in another case, as one with <see cref="StringComparer.OrdinalIgnoreCase"/> does.</summary>
    private static bool IgnoresCase(IEnumerable values)
    {
        if (values is not ICollection<string> texts || values is IList)
        {
            return false;
        }

        var variants = texts.OfType<string>().SelectMany(text => new[] { text.ToUpperInvariant(), text.ToLowerInvariant() });
        return variants.Except(texts, StringComparer.Ordinal).Any(texts.Contains);
    }

    /// <summary>Returns the operands of a call such as <c>list.Where(lambda)</c>; null for other expressions.</summary>
    private static (Expression List, LambdaExpression Lambda)? AsLinqCall(Expression expression, string name) =>
        expression is MethodCallExpression { Arguments: [var list, LambdaExpression { Parameters: [_] } lambda] } call
        && call.Method.Name == name
        && IsOfDotNet(call)
            ? (list, lambda)
            : null;

    private static IEnumerable ValuesOf(Expression collection) =>
        !collection.Type.IsByRefLike && Evaluator.Evaluate(collection) is IEnumerable values
            ? values
            : throw Unsupported.Because(collection, "The values are null, or not a collection.");

    private static Condition HasElement(StoredMember array, Condition stored, Func<object?, bool> holds) =>
        new ValueTest(new AnyElement(array.Path, stored), value => StoredMember.ElementsOf(value).Any(holds)).On(array);

    /// <summary>Equalities of one property become one condition, because a filter takes fewer conditions than values.</summary>
    private static Condition JoinAlternatives(Expression source, List<Condition> alternatives)
    {
        var equalities = alternatives.OfType<Comparison>().Where(comparison => comparison.Test.Values is not null).ToList();
        var tested = equalities.Select(equality => equality.Member).DistinctBy(member => (member.Path, member.Type, member.Property));
        return equalities.Count == alternatives.Count && tested.ToList() is [var only]
            ? Comparisons.Equal(source, only, equalities.SelectMany(equality => equality.Test.Values!))
            : Or(alternatives);
    }

    private Condition Call(MethodCallExpression call)
    {
        if (call.Method.DeclaringType == typeof(string) || call.Method.DeclaringType == typeof(ReplicaFunctions))
        {
            return StringCall(call);
        }

        return (call.Method.Name, OperandsOf(call)) switch
        {
            ("Equals", [var left, var right]) when call.Object is not null || IsOfDotNet(call) => Equality(call, left, right),
            _ when !IsOfDotNet(call) => throw Unsupported.InPredicate(call, UnknownMethod),
            ("Contains", [var values, var value, ..]) when Evaluator.IsStaticContains(call) =>
                Contains(call, Evaluator.WithoutSpan(values), value),
            ("Contains", [var values, var value]) => Contains(call, values, value),
            ("Contains", [_, _, _]) => throw Unsupported.Because(
                call, "It takes no comparer. To ignore case, write Any(value => value.Equals(other, StringComparison.OrdinalIgnoreCase))."),
            ("ContainsKey", [var entries, var key]) when members.UsesDocument(entries) => ContainsKey(call, entries, key),
            ("Any", [var some]) when AsLinqCall(some, "Where") is var (list, test) => Any(list, test.Parameters[0], test.Body),
            ("Any", [var array]) => Comparisons.AtLeast(members.FindArray(array), 1),
            ("Any" or "Exists", [var array, LambdaExpression predicate]) => Any(array, predicate.Parameters[0], predicate.Body),
            ("All" or "TrueForAll", [var array, LambdaExpression predicate]) =>
                Not(Any(array, predicate.Parameters[0], Expression.Not(predicate.Body))),
            _ => throw Unsupported.InPredicate(call, UnknownMethod),
        };
    }

    private Condition ContainsKey(Expression source, Expression entries, Expression key)
    {
        var entry = members.FindItem(entries, key, typeof(object), source);
        return new ValueTest(FieldTest.Exists(entry.Path), _ => true).On(entry);
    }

    /// <summary>Translates both <c>skus.Contains(p.Sku)</c> and <c>p.Tags.Contains(tag)</c>.</summary>
    private Condition Contains(Expression source, Expression collection, Expression item)
    {
        if (members.UsesDocument(collection) && AsLinqCall(collection, "Select") is var (list, selector))
        {
            var isEqual = Expression.Call(
                new Func<object?, object?, bool>(Equals).Method,
                Expression.Convert(selector.Body, typeof(object)),
                Expression.Convert(item, typeof(object)));
            return Any(list, selector.Parameters[0], isEqual);
        }

        if (members.UsesDocument(collection))
        {
            var array = members.FindArray(collection);
            var value = members.ValueOf(item, source);
            return HasElement(array, Comparisons.Equal(source, array.Element(item.Type), [value]), element => Equals(element, value));
        }

        var values = ValuesOf(collection);
        if (IgnoresCase(values))
        {
            throw Unsupported.Because(
                source, $"The collection ignores case. Write Any(value => value.Equals({item}, StringComparison.OrdinalIgnoreCase)).");
        }

        return IsOneOf(source, item, values.Cast<object?>());
    }

    private Condition Any(Expression collection, ParameterExpression element, Expression predicate)
    {
        if (!members.UsesDocument(collection))
        {
            return JoinAlternatives(predicate, [.. ValuesOf(collection).Cast<object?>().Select(For)]);
        }

        var array = members.FindArray(collection);
        var ofElements = new PredicateTranslator(members.Inside(element, array.Element(element.Type)));
        return HasElement(array, ofElements.Translate(predicate), value => For(value).IsTrue);

        Condition For(object? value) => Translate(Evaluator.Replace(predicate, element, Expression.Constant(value, element.Type)));
    }
}
