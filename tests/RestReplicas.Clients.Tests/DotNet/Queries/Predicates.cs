using System.Linq.Expressions;
using Predicate = System.Linq.Expressions.Expression<System.Func<RestReplicas.Clients.Tests.DotNet.Queries.Article, bool>>;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>Generates predicates. Their parts are written in C#, so that they have the conversions that the compiler adds.</summary>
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
    ];

    /// <summary>Returns predicates that join simple ones with and, or and not.</summary>
    public Predicate[] Compound(int count)
    {
        Predicate[][] variants = [Simple(), Simple(), Simple()];
        return [.. Enumerable.Range(0, count).Select(_ => Join(variants))];
    }

    /// <summary>Prefers neighbours in the lists, which often have the same member.</summary>
    private Predicate Join(Predicate[][] variants)
    {
        var first = draw.Of([.. Enumerable.Range(0, variants[0].Length)]);
        var parts = variants.Select(forms => draw.Truth() ? forms[(first + draw.Of(0, 0, 1)) % forms.Length] : draw.Of(forms));
        var article = Expression.Parameter(typeof(Article), "a");
        var bodies = parts.Take(draw.Of(1, 2, 2, 3)).Select(part => MayNegate(new Rebinder(part.Parameters[0], article).Visit(part.Body)));
        var body = bodies.Aggregate((left, right) =>
            MayNegate(draw.Of(true, true, false) ? Expression.AndAlso(left, right) : Expression.OrElse(left, right)));
        return Expression.Lambda<Func<Article, bool>>(body, article);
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
            a => a.Code == code,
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

    private sealed class Rebinder(ParameterExpression from, ParameterExpression to) : ExpressionVisitor
    {
        protected override Expression VisitParameter(ParameterExpression node) => node == from ? to : node;
    }
}
