using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using Predicate = System.Linq.Expressions.Expression<System.Func<RestReplicas.Clients.Tests.DotNet.Queries.Article, bool>>;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>Generates predicates. Their parts are written in C#, so that they have the conversions that the compiler adds.</summary>
[SuppressMessage("Globalization", "CA1309", Justification = "The predicates are written as programs write them.")]
[SuppressMessage("Usage", "CA2251", Justification = "The predicates are written as programs write them.")]
internal sealed class Predicates(RandomValues draw)
{
    private static readonly ExpressionType[] Equalities = [ExpressionType.Equal, ExpressionType.NotEqual];

    private static readonly ExpressionType[] Comparisons =
    [
        .. Equalities,
        ExpressionType.LessThan, ExpressionType.LessThanOrEqual, ExpressionType.GreaterThan, ExpressionType.GreaterThanOrEqual,
    ];

    /// <summary>Returns one predicate of each form. With the default serializer, the cluster can evaluate them all.</summary>
    public Predicate[] Simple() =>
    [
        .. Ordered().Select(predicate => Vary(predicate, Comparisons)),
        .. Unordered().Select(predicate => Vary(predicate, Equalities)),
        .. OfTexts(),
        .. OfSets(),
        .. OfCollections(),
        .. OfSearches(),
        .. OfNestedValues(),
    ];

    /// <summary>Returns a random tree of and, or and not.</summary>
    public Expression<Func<T, bool>> Tree<T>(params Expression<Func<T, bool>>[] leaves)
    {
        var parameter = Expression.Parameter(typeof(T), "x");
        return Expression.Lambda<Func<T, bool>>(Grow(draw.Of(1, 2, 3)), parameter);

        Expression Grow(int depth)
        {
            if (depth <= 0)
            {
                var leaf = draw.Of(leaves);
                return MayNegate(new Rebinder(leaf.Parameters[0], parameter).Visit(leaf.Body));
            }

            var junction = draw.Of(ExpressionType.AndAlso, ExpressionType.OrElse);
            return MayNegate(Expression.MakeBinary(junction, Grow(depth - 1), Grow(depth - draw.Of(1, 2))));
        }
    }

    /// <summary>Returns <c>Any</c> or <c>All</c> with a random tree.</summary>
    private Expression<Func<T, bool>> Quantify<T, TElement>(
        Expression<Func<T, IEnumerable<TElement>>> list, params Expression<Func<TElement, bool>>[] leaves)
    {
        var call = Expression.Call(typeof(Enumerable), draw.Of("Any", "All"), [typeof(TElement)], list.Body, Tree(leaves));
        return Expression.Lambda<Func<T, bool>>(call, list.Parameters);
    }

    private Expression MayNegate(Expression condition) => draw.Of(true, false, false, false) ? Expression.Not(condition) : condition;

    /// <summary>Replaces the operator of a comparison, and may swap its operands.</summary>
    private Predicate Vary(Predicate predicate, ExpressionType[] operators)
    {
        var comparison = (BinaryExpression)predicate.Body;
        var (left, right) = draw.Truth() ? (comparison.Left, comparison.Right) : (comparison.Right, comparison.Left);
        return predicate.Update(Expression.MakeBinary(draw.Of(operators), left, right), predicate.Parameters);
    }

    private Predicate[] Ordered()
    {
        var number = draw.Number();
        var numberOrNull = draw.OrNull(draw.Number());
        var serial = draw.Serial();
        var price = draw.Price();
        var weight = draw.Of(draw.Weight(), draw.Weight(), draw.Weight(), double.PositiveInfinity);
        var grade = draw.Grade();
        var stage = draw.Stage();
        var instant = draw.Instant();
        var time = draw.Time();
        var day = draw.Day();
        var opens = draw.TimeOfDay();
        var key = draw.Key();
        var text = draw.TextOrNull();
        return
        [
            a => a.Limit == number, a => a.Limit == numberOrNull, a => a.Limit == price, a => a.Limit == weight, a => a.Limit == serial,
            a => a.Rank == number, a => a.Rank == numberOrNull,
            a => a.Shelf == number,
            a => a.Serial == serial,
            a => a.Price == price, a => a.Price == Math.Abs(number) + 0.5m,
            a => a.Discount == price,
            a => a.Weight == weight,
            a => a.Ratio == weight,
            a => a.Grade == grade,
            a => a.Stage == stage,
            a => a.NamedStage == stage,
            a => a.SoldAt == instant, a => a.SoldAt == instant.AddTicks(1),
            a => a.MadeAt == time, a => a.MadeAt == time.Date,
            a => a.Day == day,
            a => a.Opens == opens,
            a => a.Key == key,
            a => a.Quota == number, a => (a.Rank ?? 2) == number, a => (a.Rank ?? a.Quota) == number, a => a.Rank.GetValueOrDefault() == 0,
            a => a.SoldAt.Date == time.Date, a => a.MadeAt.Date == time, a => a.SoldAt.Year == 2026,
            a => a.Limit.CompareTo(number) == 0, a => key.CompareTo(a.Key) == 0, a => string.CompareOrdinal(a.Note, text) == 0,
            a => a.Lines.Count == 1,
            draw.Of<Predicate>(a => a.Tags.Count == 0, a => a.Sizes.Length == 0),
        ];
    }

    private Predicate[] Unordered()
    {
        var text = draw.Text();
        var textOrNull = draw.TextOrNull();
        var truth = draw.Truth();
        var truthOrNull = draw.OrNull(draw.Truth());
        var stageOrNull = draw.OrNull(draw.Stage());
        var duration = draw.Duration();
        var code = draw.Code();
        return
        [
            a => a.Name == text,
            a => a.Note == textOrNull, a => a.Note == null,
            a => a.Odd == text,
            a => a.IsActive == truth, a => a.IsActive == truthOrNull,
            a => a.IsChecked == truthOrNull,
            a => a.NamedStage == stageOrNull,
            a => a.Day == null,
            a => a.Maker == null,
            a => a.Warranty == duration,
            a => a.Code == code, a => a.Code.Value == code.Value,
            a => a.Plan == textOrNull, a => (a.Note ?? a.Plan ?? "") == text, a => (a.IsChecked ?? true) == truth,
            a => (a.Tags.Count > 1) == truth,
        ];
    }

    private Predicate[] OfTexts()
    {
        var text = draw.Text();
        var search = draw.TextOrNull();
        var letter = draw.Grade();
        return
        [
            a => a.Name.StartsWith(text, StringComparison.Ordinal),
            a => a.Name.Contains(text), a => a.Name.Contains(letter), a => a.Name.Equals(text, StringComparison.Ordinal),
            a => search == null || a.Name.Contains(search.Trim()),
            a => string.IsNullOrEmpty(a.Note), a => !string.IsNullOrEmpty(a.Note),
            a => a.Name.Contains(text) || (a.Note != null && a.Note.Contains(text)),
            a => a.Name == text || a.Odd == text,
            a => a.Maker != null && a.Maker.HomeTown == text,
            a => a.Maker == null || a.Maker.HomeTown != text,
            a => a.Maker != null && a.Maker.Founded == null,
        ];
    }

    private Predicate[] OfSets()
    {
        var texts = draw.Several(draw.TextOrNull);
        var names = draw.Several(draw.Text).ToHashSet();
        var many = Enumerable.Range(draw.Of(-200, 1, 5), 205).ToList();
        var stages = draw.Several(draw.Stage);
        var ranks = draw.Several(() => draw.OrNull(draw.Number()));
        var times = draw.Several(draw.Time).AsEnumerable();
        var number = draw.Number();
        var truth = draw.Truth();
        return
        [
            a => texts.Contains(a.Note), a => !texts.Contains(a.Note),
            a => names.Contains(a.Name),
            a => many.Contains(a.Limit),
            a => stages.Contains(a.Stage), a => !stages.Contains(a.Stage), a => a.Stage == Stage.Paid || a.Stage == Stage.InTransit,
            a => stages.Contains(Stage.Open) || a.IsActive, a => !a.IsActive,
            a => ranks.Contains(a.Rank), a => a.Rank == null || a.Rank == number, a => a.Rank.HasValue && a.Rank.Value > number,
            a => truth ? a.Rank.HasValue : a.Limit.Equals(number),
            a => times.Contains(a.MadeAt),
        ];
    }

    private Predicate[] OfCollections()
    {
        var text = draw.Text();
        var other = draw.Text();
        var texts = draw.Several(draw.Text);
        var number = draw.Number();
        var store = draw.Store();
        return
        [
            a => a.Tags.Contains(text), a => !a.Tags.Contains(text),
            a => a.Tags.Contains(text) && a.Tags.Contains(other), a => a.Tags.Contains(text) || a.Tags.Contains(other),
            a => a.Tags.Any(tag => texts.Contains(tag)), a => a.Tags.All(tag => tag != text),
            a => a.Tags.Any(tag => tag.StartsWith(text, StringComparison.Ordinal)), a => a.Tags.Exists(tag => tag.Contains(text)),
            a => a.Tags.Count == 2, a => a.Tags.Count >= 2 && a.Tags[1] == text,
            a => a.Sizes.Contains(number), a => a.Sizes.Any(size => size > number), a => a.Sizes.Length > 0 && a.Sizes[0] <= number,
            a => a.Stock.ContainsKey(store), a => a.Stock.ContainsKey(store) && a.Stock[store] >= number,
        ];
    }

    private Predicate[] OfSearches()
    {
        var text = draw.Text();
        var texts = draw.Several(draw.Text);
        var comparison = draw.Of(StringComparison.Ordinal, StringComparison.OrdinalIgnoreCase, StringComparison.OrdinalIgnoreCase);
        return
        [
            a => a.Name.StartsWith(text, comparison), a => a.Plan!.EndsWith(text, comparison),
            a => (a.Note ?? "").Contains(text, comparison),
            a => string.Equals(text, a.Note, comparison), a => texts.Any(each => a.Name.Equals(each, comparison)),
            a => string.IsNullOrWhiteSpace(a.Note),
        ];
    }

    private Predicate[] OfNestedValues()
    {
        var text = draw.Text();
        var number = draw.Number();
        var day = draw.Day();
        var marks = Quantify<Line, string?>(
            l => l.Marks,
            m => m == text,
            m => m != "a",
            m => string.IsNullOrWhiteSpace(m),
            m => string.Equals(m, "A", StringComparison.OrdinalIgnoreCase),
            m => m != null && m.StartsWith('a'),
            m => m != null && m.Contains(text));
        return
        [
            a => a.Day == null || a.Day > day,
            a => a.Lines.Any(l => l.Sku == text && l.Count > 1), a => a.Lines.All(l => l != null && l.Count == 1),
            a => a.Lines.Count > 0 && a.Lines[0].Count == 1,
            Quantify<Article, Line>(a => a.Lines, marks, marks, l => l.Sku == null, l => l.Count > number, l => l.Marks.Contains(text)),
            Quantify<Article, int>(a => a.Sizes, s => s > number, s => s > 0, s => s <= 9, s => s == number, s => s != 1),
            a => a.Shape is Circle, a => a.Shape is Circle && ((Circle)a.Shape).Radius != number,
            a => a.Shape is Square && ((Square)a.Shape).Side == 0, a => a.Shape != null && a.Shape.Color == "A",
        ];
    }

    private sealed class Rebinder(ParameterExpression from, ParameterExpression to) : ExpressionVisitor
    {
        protected override Expression VisitParameter(ParameterExpression node) => node == from ? to : node;
    }
}
