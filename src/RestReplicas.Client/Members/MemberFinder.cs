using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;
using RestReplicas.Client.Objects;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Members;

/// <summary>Finds the place in the JSON that an expression such as <c>order.Lines[0].Price</c> stands for.</summary>
internal sealed class MemberFinder
{
    private const string IsComputed =
        "It is not a stored value, and the cluster computes none. Store it in a property of its own, or name a stored one: "
        + "At < now.AddDays(-30), Lines[0].Sku, Lines.Any(l => …).";

    /// <summary>The parameters of the nested lambdas: the document, and then the elements of <c>Any</c> and <c>All</c>.</summary>
    private readonly ParameterExpression[] _parameters;

    /// <summary>The member that the last parameter stands for.</summary>
    private readonly StoredMember _root;

    /// <remarks>
    /// The compiler does not name the operators of <see cref="decimal"/> in an expression, so they are looked up by reflection. Without the
    /// dependency, a native program lacks them, and throws when it creates <c>p =&gt; p.Price &gt;= min</c>.
    /// </remarks>
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicMethods, typeof(decimal))]
    public MemberFinder(LambdaExpression lambda, StoredMember document)
        : this([lambda.Parameters[0]], document)
    {
        if (document.Options.TypeInfoResolver is not null)
        {
            document.Options.MakeReadOnly(); // as the first write does; until then, the options cache no contracts
        }
    }

    private MemberFinder(ParameterExpression[] parameters, StoredMember root)
    {
        _parameters = parameters;
        _root = root;
    }

    /// <summary>Returns the member that a lambda selects.</summary>
    public static StoredMember Find(LambdaExpression selector, StoredMember document) =>
        new MemberFinder(selector, document).Find(selector.Body);

    /// <summary>Returns the finder for a nested lambda.</summary>
    public MemberFinder Inside(ParameterExpression parameter, StoredMember element) => new([.. _parameters, parameter], element);

    public bool UsesDocument(Expression expression)
    {
        var search = new ParameterSearch(_parameters);
        search.Visit(expression);
        return search.IsFound;
    }

    /// <summary>Returns the value of an expression that must be the same for all documents.</summary>
    /// <param name="whole">The expression to name if it is not.</param>
    public object? ValueOf(Expression expression, Expression whole) => UsesDocument(expression)
        ? throw Unsupported.InPredicate(whole, "A property can be compared with a value, but not with another property.")
        : Evaluator.Evaluate(expression);

    /// <summary>Returns a member of the document, but not the document itself.</summary>
    public StoredMember Find(Expression expression) => Resolve(expression) switch
    {
        { CastTest: not null } => throw Unsupported.Because(expression, "A cast only leads to a property. Test the type with 'is'."),
        { IsDocument: true } => throw Unsupported.Because(expression, "It is the whole document. Name one of its properties."),
        var member => member,
    };

    /// <summary>Returns a member that is stored as an array.</summary>
    public StoredMember FindArray(Expression expression) => Find(expression) is { Kind: JsonTypeInfoKind.Enumerable } array
        ? array
        : throw Unsupported.Because(expression, "It is not stored as an array.");

    /// <summary>Returns the element with an index, or the entry with a key.</summary>
    public StoredMember FindItem(Expression container, Expression key, Type type, Expression whole)
    {
        var owner = Resolve(container);
        var given = ValueOf(key, whole);
        var name = (owner.Kind, given) switch
        {
            (JsonTypeInfoKind.Dictionary, string text) => owner.Options.DictionaryKeyPolicy?.ConvertName(text) ?? text,
            (JsonTypeInfoKind.Dictionary, (int or long or Guid) and IFormattable id) => id.ToString(null, CultureInfo.InvariantCulture),
            (JsonTypeInfoKind.Enumerable, int index and >= 0) => index.ToString(CultureInfo.InvariantCulture),
            _ => throw Unsupported.Because(whole, "An array takes an index from 0, and a dictionary a string, int, long or Guid."),
        };
        return owner.Item(type, name) with { Getter = items => ItemIn(items, given!) };
    }

    /// <summary>Returns the document or one of its members.</summary>
    public StoredMember Resolve(Expression expression) => expression switch
    {
        ParameterExpression when expression == _parameters[^1] => _root,
        ParameterExpression => throw Unsupported.InPredicate(expression, "A condition in Any or All can test only the element."),
        UnaryExpression { NodeType: ExpressionType.Convert or ExpressionType.ConvertChecked or ExpressionType.TypeAs } cast => Cast(cast),
        MemberExpression { Member.Name: "Value", Expression: { } nullable } when Nullable.GetUnderlyingType(nullable.Type) is { } type =>
            Resolve(nullable) with { Type = type },
        MemberExpression { Expression: { } owner } access => PropertyOf(Resolve(owner), access),
        BinaryExpression { NodeType: ExpressionType.ArrayIndex } item => FindItem(item.Left, item.Right, item.Type, item),
        MethodCallExpression { Method.Name: "get_Item", Object: { } owner, Arguments: [var key] } item =>
            FindItem(owner, key, item.Type, item),
        MethodCallExpression call when DocumentLambda.IsId(call) => IdOf(Resolve(call.Arguments[0])),
        MethodCallExpression { Method.Name: "ToLower" or "ToUpper" or "ToLowerInvariant" or "ToUpperInvariant" } =>
            throw Unsupported.Because(expression, "To ignore case, pass StringComparison.OrdinalIgnoreCase to Equals or a search."),
        _ => throw Unsupported.Because(expression, IsComputed),
    };

    private static StoredMember IdOf(StoredMember document) =>
        new(WireFormat.Default.Options, typeof(string)) { Contract = WireFormat.Default.String, Parent = document, IsId = true };

    private static object? ItemIn(object items, object key) => (items, key) switch
    {
        (IDictionary entries, _) => entries.Contains(key) ? entries[key] : StoredMember.Unreachable,
        (_, int index) => StoredMember.ElementsOf(items).Skip(index).FirstOrDefault(StoredMember.Unreachable),
        _ => StoredMember.Unreachable,
    };

    private static StoredMember PropertyOf(StoredMember owner, MemberExpression access)
    {
        if (owner is { Kind: JsonTypeInfoKind.Union, IsUnionValue: false } && access.Member.Name == "Value")
        {
            return Unions.ValueOf(owner);
        }

        if (owner is { HasOwnConverter: true, IsDocument: false } && access.Member is PropertyInfo { Name: "Value" } value)
        {
            return TypedIds.ValueOf(owner, value, access);
        }

        if (owner.Contract is not { Kind: JsonTypeInfoKind.Object } contract)
        {
            throw Unsupported.Because(access, IsComputed);
        }

        var name = access.Member.Name;
        var property = Properties.Find(contract, access.Member) ?? throw Unsupported.InPredicate(
            access, $"{access.Member.DeclaringType!.Name}.{name} is not stored: it is ignored, hidden, or implemented explicitly.");
        return StoredMember.Of(property) with
        {
            Names = [.. owner.Names, property.Name],
            Parent = owner,
            OtherName = Properties.OtherNameOf(property),
            IsComputed = Properties.IsComputed(contract, access.Member),
            NumberHandling = property.NumberHandling ?? contract.NumberHandling ?? owner.Options.NumberHandling,
        };
    }

    private StoredMember Cast(UnaryExpression cast)
    {
        var member = Resolve(cast.Operand);
        var from = Nullable.GetUnderlyingType(cast.Operand.Type) ?? cast.Operand.Type;
        var to = Nullable.GetUnderlyingType(cast.Type) ?? cast.Type;
        if (to.IsAssignableFrom(from) || to.IsAssignableFrom(member.ValueType) || Numbers.IsWidening(from, to))
        {
            return member;
        }

        if (member is { IsUnionValue: true, Kind: JsonTypeInfoKind.Union })
        {
            return Unions.Cast(member, to, cast);
        }

        if (from.IsAssignableFrom(to) && member.Kind == JsonTypeInfoKind.Object)
        {
            var hasType = Subtypes.Of(member.Contract!.PolymorphismOptions, to)?.Test(member) ?? Condition.True;
            return member with { Type = to, Contract = StoredMember.ContractOf(to, member.Options), CastTest = hasType };
        }

        throw Unsupported.Because(cast, $"It converts the property to {to.Name}. Convert the other value to {from.Name} instead.");
    }

    private sealed class ParameterSearch(ParameterExpression[] parameters) : ExpressionVisitor
    {
        public bool IsFound { get; private set; }

        protected override Expression VisitParameter(ParameterExpression node)
        {
            IsFound |= parameters.Contains(node);
            return node;
        }
    }
}
