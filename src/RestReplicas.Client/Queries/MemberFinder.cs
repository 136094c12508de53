using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace RestReplicas.Client.Queries;

/// <summary>Finds the place in the JSON that an expression such as <c>order.Lines[0].Price</c> stands for.</summary>
internal sealed class MemberFinder
{
    private const string IsComputed = "It is not a value that the documents store, and the cluster computes none.";

    /// <summary>The parameters of the lambdas: the document, and the elements of <c>Any</c> and <c>All</c>.</summary>
    private readonly Dictionary<ParameterExpression, StoredMember> _parameters = [];

    /// <remarks>
    /// The compiler does not name the operators of <see cref="decimal"/> in an expression, so they are looked up by reflection. Without the
    /// dependency, a native program lacks them, and throws when it creates <c>p =&gt; p.Price &gt;= min</c>.
    /// </remarks>
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicMethods, typeof(decimal))]
    public MemberFinder(LambdaExpression lambda, StoredMember document)
    {
        if (document.Options.TypeInfoResolver is not null)
        {
            document.Options.MakeReadOnly(); // as the first write does; until then, the options cache no contracts
        }

        Bind(lambda, document);
    }

    /// <summary>Returns the member that a lambda selects.</summary>
    public static StoredMember Find(LambdaExpression selector, StoredMember document) =>
        new MemberFinder(selector, document).Find(selector.Body);

    /// <summary>Returns an element of an array, or an entry of a dictionary.</summary>
    public static StoredMember ItemOf(StoredMember container, Type type, string name) => new(container.Options, type)
    {
        Names = [.. container.Names, name],
        Contract = ContractOf(type, container.Options),
        NumberHandling = container.NumberHandling,
        IsElement = container.Kind == JsonTypeInfoKind.Enumerable,
    };

    public void Bind(LambdaExpression lambda, StoredMember member) => _parameters[lambda.Parameters[0]] = member;

    public bool UsesDocument(Expression expression)
    {
        var search = new ParameterSearch(_parameters);
        search.Visit(expression);
        return search.IsFound;
    }

    /// <summary>Returns the value of an expression that must be the same for all documents.</summary>
    /// <param name="whole">The expression to name if it is not.</param>
    public object? ValueOf(Expression expression, Expression whole) => UsesDocument(expression)
        ? throw Unsupported.Because(whole, "A member can be compared with a value, but not with another member.")
        : Evaluator.Evaluate(expression);

    /// <summary>Returns a member of the document, but not the document itself.</summary>
    public StoredMember Find(Expression expression) => Resolve(expression) switch
    {
        { IsDowncast: true } => throw Unsupported.Because(expression, "A cast only leads to a member. Test the type with 'is'."),
        { Names.Count: 0 } => throw Unsupported.Because(expression, "It is the whole document. Name one of its members."),
        var member => member,
    };

    /// <summary>Returns a member that is stored as an array.</summary>
    public StoredMember FindArray(Expression expression) => Find(expression) is { Kind: JsonTypeInfoKind.Enumerable, IsEach: false } array
        ? array
        : throw Unsupported.Because(expression, "It is not stored as an array, or is inside one.");

    /// <summary>Returns the element with an index, or the entry with a key.</summary>
    public StoredMember FindItem(Expression container, Expression key, Type type, Expression whole)
    {
        var owner = ResolveOwner(container, whole);
        var name = (owner.Kind, ValueOf(key, whole)) switch
        {
            (JsonTypeInfoKind.Dictionary, string text) => owner.Options.DictionaryKeyPolicy?.ConvertName(text) ?? text,
            (JsonTypeInfoKind.Dictionary, (int or long or Guid) and IFormattable id) => id.ToString(null, CultureInfo.InvariantCulture),
            (JsonTypeInfoKind.Enumerable, int index and >= 0) => index.ToString(CultureInfo.InvariantCulture),
            _ => throw Unsupported.Because(whole, "An array takes an index from 0, and a dictionary a string, int, long or Guid."),
        };
        return ItemOf(owner, type, name);
    }

    /// <summary>Returns the document or one of its members.</summary>
    public StoredMember Resolve(Expression expression) => expression switch
    {
        ParameterExpression parameter => _parameters[parameter],
        UnaryExpression { NodeType: ExpressionType.Convert or ExpressionType.ConvertChecked or ExpressionType.TypeAs } cast => Cast(cast),
        MemberExpression { Member.Name: "Value", Expression: { } nullable } when Nullable.GetUnderlyingType(nullable.Type) is { } type =>
            Resolve(nullable) with { Type = type },
        MemberExpression { Expression: { } owner } access => PropertyOf(ResolveOwner(owner, access), access),
        BinaryExpression { NodeType: ExpressionType.ArrayIndex } item => FindItem(item.Left, item.Right, item.Type, item),
        MethodCallExpression { Method.Name: "get_Item", Object: { } owner, Arguments: [var key] } item =>
            FindItem(owner, key, item.Type, item),
        _ => throw Unsupported.Because(expression, IsComputed),
    };

    private static JsonTypeInfo? ContractOf(Type type, JsonSerializerOptions options) =>
        options.TryGetTypeInfo(Nullable.GetUnderlyingType(type) ?? type, out var contract) ? contract : null;

    private static StoredMember PropertyOf(StoredMember owner, MemberExpression access)
    {
        if (owner.Contract is not { Kind: JsonTypeInfoKind.Object } contract)
        {
            throw Unsupported.Because(access, IsComputed);
        }

        var property = contract.Properties.FirstOrDefault(property => IsFor(property, access.Member));
        if (property is null || !IsWritten(property, access.Member))
        {
            throw Unsupported.Because(access, $"The serializer does not write {access.Member.Name} as a member of the documents.");
        }

        var member = new StoredMember(owner.Options, property.PropertyType)
        {
            Names = [.. owner.Names, property.Name],
            Contract = property.CustomConverter is null ? ContractOf(property.PropertyType, owner.Options) : null,
            Property = property,
            NumberHandling = property.NumberHandling ?? contract.NumberHandling ?? owner.Options.NumberHandling,
        };
        if (owner.OmitsDefault && !member.Omits(member.Default))
        {
            throw Unsupported.Because(access.Expression!, $"Its default is not stored. {Unsupported.WriteAlways}");
        }

        return member;
    }

    private static bool IsFor(JsonPropertyInfo property, MemberInfo member)
    {
        if (property.AttributeProvider is MemberInfo declared)
        {
            return declared.Name == member.Name;
        }

        // The source generator of .NET 8 does not say which member a property is for.
        var name = member.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name
            ?? property.Options.PropertyNamingPolicy?.ConvertName(member.Name)
            ?? member.Name;
        return property.Name == name;
    }

    private static bool IsWritten(JsonPropertyInfo property, MemberInfo member)
    {
        var ignoresReadOnly = member is FieldInfo ? property.Options.IgnoreReadOnlyFields : property.Options.IgnoreReadOnlyProperties;
        var isIgnored = ignoresReadOnly && property is { Set: null, ShouldSerialize: null } && !IsCollection(property);
        return property is { Get: not null, IsExtensionData: false } && !isIgnored;
    }

    private static bool IsCollection(JsonPropertyInfo property) =>
        ContractOf(property.PropertyType, property.Options)?.Kind is JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary;

    private StoredMember ResolveOwner(Expression owner, Expression whole)
    {
        var member = Resolve(owner);
        if (member is { IsEach: true, Kind: not JsonTypeInfoKind.None })
        {
            throw Unsupported.Because(
                whole, "Filters compare the elements of an array, but not their members. Store these values in an array of their own.");
        }

        return member;
    }

    private StoredMember Cast(UnaryExpression cast)
    {
        var member = Resolve(cast.Operand);
        var from = Nullable.GetUnderlyingType(cast.Operand.Type) ?? cast.Operand.Type;
        var to = Nullable.GetUnderlyingType(cast.Type) ?? cast.Type;
        if (to.IsAssignableFrom(from) || Numbers.IsWidening(from, to))
        {
            return member;
        }

        if (from.IsAssignableFrom(to) && member.Kind == JsonTypeInfoKind.Object)
        {
            return member with { Type = to, Contract = ContractOf(to, member.Options), IsDowncast = true };
        }

        throw Unsupported.Because(cast, $"It converts the member to {to.Name}. Convert the other value to {from.Name} instead.");
    }

    private sealed class ParameterSearch(Dictionary<ParameterExpression, StoredMember> parameters) : ExpressionVisitor
    {
        public bool IsFound { get; private set; }

        protected override Expression VisitParameter(ParameterExpression node)
        {
            IsFound |= parameters.ContainsKey(node);
            return node;
        }
    }
}
