using System.Reflection;
using System.Reflection.Emit;

namespace RestReplicas.Client.Objects;

/// <summary>Tells from a type's code which fields a getter uses, and how. A native program has no such code, and finds none.</summary>
internal sealed class FieldUse(Type type)
{
    /// <summary>The instructions of a getter that only passes a value on, also in a debug build.</summary>
    private static readonly string[] Passing = ["nop", "ldarg", "ldfld", "ldflda", "ldloc", "stloc", "br", "castclass", "ret"];

    /// <summary>The further instructions of <c>_items ?? []</c>.</summary>
    private static readonly string[] Defaulting = ["dup", "pop", "brtrue", "ldnull"];

    private static readonly string[] Copying =
    [
        ".ctor", "Empty", "AsReadOnly", "AsEnumerable", "ToArray", "ToList", "ToHashSet", "ToImmutableArray", "ToImmutableList",
        "ToImmutableHashSet",
    ];

    private static readonly string[] Constant = ["nop", "ldc", "ldstr", "ldnull", "ldsfld", "conv", "stfld"];

    private readonly Dictionary<MethodBase, List<Instruction>> _code = [];

    public IReadOnlyList<FieldInfo> All { get; } = [.. Declarations.FieldsOf(type)];

    private List<MethodBase> Methods => field ??= [.. Declarations.MethodsOf(type)];

    /// <summary>Returns the fields that a getter uses, also through other methods of the type, lambdas and iterators.</summary>
    /// <param name="without">The methods whose code does not count.</param>
    public HashSet<FieldInfo> UsedBy(PropertyInfo property, IEnumerable<MethodBase>? without = null) =>
        UsedIn(CodeOf(property.GetMethod!), without);

    /// <summary>Whether the property's setter changes only the object in the field, or only some of the field's bits.</summary>
    public bool IsChangedInPartBy(PropertyInfo property, FieldInfo field)
    {
        var code = property.SetMethod is { } setter ? Reach(CodeOf(setter)) : [];
        var isLoaded = code.Exists(each => each.Member is FieldInfo used && Own(used) == field && !each.Stores(field));
        return isLoaded && (!code.Exists(each => each.Stores(field)) || code.Exists(each => each.Family is "and" or "or"));
    }

    /// <summary>Returns the field whose value a getter returns, perhaps as a view or a copy; null if the getter does more.</summary>
    public FieldInfo? ShownBy(PropertyInfo property)
    {
        if (Declarations.IsGenerated(property.GetMethod!))
        {
            return Declarations.BackingFieldOf(property) is { } backing ? Own(backing) : null;
        }

        if (UsedBy(property).ToList() is not [var only])
        {
            return null;
        }

        var code = Reach(CodeOf(property.GetMethod!));
        var isInitializedLazily = code.Exists(each => each.Stores(only)) && only.FieldType.IsAssignableFrom(property.PropertyType);
        var isCollection = Declarations.IsCollection(property.PropertyType);
        return isInitializedLazily || code.TrueForAll(each => PassesOn(each) || (isCollection && CopiesCollection(each))) ? only : null;
    }

    /// <summary>Whether the field can hold a part of the object's state, on which the getter's result then depends.</summary>
    public bool MayHoldState(FieldInfo field, PropertyInfo? getter) =>
        !IsHelper(field) && !IsConstant(field) && !IsShared(field) && !IsCacheOf(getter, field);

    /// <summary>Whether a constructor makes a field's value from another collection of the object.</summary>
    public bool IsMadeOfCollection(FieldInfo field) => AssignmentsOf(field)
        .Any(statement => UsedIn(statement).Any(other => other != field && Declarations.IsCollection(other.FieldType)));

    private static bool CopiesCollection(Instruction instruction) => instruction.Member is MethodBase { DeclaringType: { } owner } method
        ? Copying.Contains(method.Name)
            && (owner.Namespace is null ? owner.Name.StartsWith('<') : TypeNames.IsOfDotNet(owner))
            && !CollectionContracts.IsStack(owner)
            && method.GetParameters().Length <= 1
        : Defaulting.Contains(instruction.Family);

    /// <summary>Such as <c>0.25m</c> or <c>TimeSpan.FromDays(30)</c>, but not <c>Guid.NewGuid()</c>.</summary>
    private static bool IsConstant(Instruction instruction) => instruction.Member is MethodBase method
        ? method.DeclaringType!.IsValueType && method.GetParameters().Length > 0
        : instruction.Code == OpCodes.Ldarg_0 || Constant.Contains(instruction.Family);

    private static bool IsStatic(MemberInfo? member) =>
        member is FieldInfo { IsStatic: true } or MethodInfo { IsStatic: true, IsSpecialName: true };

    private static bool EndsStatement(Instruction instruction) =>
        instruction.Code == OpCodes.Stfld
        || (instruction.Family is "call" or "callvirt" && (instruction.Member as MethodInfo)?.ReturnType is var result
            && (result is null || result == typeof(void)));

    /// <summary>A lazy value is a cache only if it is made from other fields.</summary>
    private bool IsHelper(FieldInfo field)
    {
        var kind = field.FieldType.IsGenericType ? field.FieldType.GetGenericTypeDefinition() : field.FieldType;
        return kind == typeof(Lazy<>)
            ? AssignmentsOf(field).All(statement => UsedIn(statement).Any(other => other != field))
            : kind == typeof(Lock) || kind.IsAssignableTo(typeof(Delegate)) || (kind == typeof(object) && field.IsInitOnly);
    }

    /// <summary>Whether all objects have the same instance in the field, such as <c>TimeProvider.System</c>.</summary>
    private bool IsShared(FieldInfo field) =>
        field is { IsInitOnly: true, FieldType.IsValueType: false }
        && field.FieldType != typeof(string)
        && !type.IsValueType
        && AssignmentsOf(field).Select(statement => statement.FindAll(each => each.Code != OpCodes.Nop)).ToList() is [_, ..] all
        && all.TrueForAll(statement => statement is [_, var source, _] && source == all[0][1] && IsStatic(source.Member));

    private bool PassesOn(Instruction instruction) => instruction.Member switch
    {
        FieldInfo field => instruction.Code != OpCodes.Stfld && Own(field) is not null,
        MethodBase method => method.Name.StartsWith("get_", StringComparison.Ordinal) && Methods.Exists(method.HasSameMetadataDefinitionAs),
        _ => Passing.Contains(instruction.Family),
    };

    /// <summary>The serializer may create a struct without its constructor.</summary>
    private bool IsConstant(FieldInfo field) =>
        field.IsInitOnly
        && !type.IsValueType
        && (field.FieldType.IsValueType || field.FieldType == typeof(string))
        && AssignmentsOf(field).Select(statement => statement.Where(each => each.Code != OpCodes.Nop).ToList()).ToList() is var all
        && all.TrueForAll(statement => statement.TrueForAll(IsConstant) && statement.SequenceEqual(all[0]));

    /// <summary>Whether only the getter gives the field a value, as in <c>_total ??= Lines.Sum(…)</c>.</summary>
    private bool IsCacheOf(PropertyInfo? getter, FieldInfo field)
    {
        var storing = Methods.Where(method => StoresValue(CodeOf(method), field)).ToList();
        var ofGetter = getter is null ? [] : Reach(CodeOf(getter.GetMethod!));
        return storing is [var only] && CodeOf(only).TrueForAll(ofGetter.Contains) && ofGetter.Exists(each => each.Stores(field));

        static bool StoresValue(List<Instruction> code, FieldInfo field) =>
            code.Zip(code.Skip(1)).Any(pair => pair.Second.Stores(field) && pair.First.Code != OpCodes.Ldnull);
    }

    /// <summary>Returns the statements of constructors and initializers that assign the field, but not a record's copy.</summary>
    private IEnumerable<List<Instruction>> AssignmentsOf(FieldInfo field) =>
        from method in Methods
        where !Declarations.IsGenerated(method) && (method.IsConstructor || field.IsInitOnly)
        let code = CodeOf(method)
        from end in Enumerable.Range(0, code.Count)
        where code[end].Stores(field)
        select code[(code[..end].FindLastIndex(EndsStatement) + 1)..(end + 1)];

    private HashSet<FieldInfo> UsedIn(List<Instruction> code, IEnumerable<MethodBase>? without = null) =>
        [.. Reach(code, without).Select(instruction => instruction.Member).OfType<FieldInfo>().Select(Own).OfType<FieldInfo>()];

    /// <summary>Returns the instructions, and those of the type's code that they call.</summary>
    private List<Instruction> Reach(List<Instruction> code, IEnumerable<MethodBase>? without = null)
    {
        var reached = new List<Instruction>(code);
        var seen = Methods.Where(method => without?.Any(method.HasSameMetadataDefinitionAs) == true).ToHashSet();
        for (var next = 0; next < reached.Count; next++)
        {
            reached.AddRange(CalledBy(reached[next]).Where(seen.Add).SelectMany(CodeOf));
        }

        return reached;
    }

    private IEnumerable<MethodBase> CalledBy(Instruction instruction) => instruction.Member switch
    {
        ConstructorInfo { DeclaringType: { IsNested: true } closure } when Declarations.IsGenerated(closure) =>
            Declarations.MethodsOf(closure),
        MethodInfo { IsVirtual: true } called when instruction.Code != OpCodes.Call => Methods.OfType<MethodInfo>()
            .Where(own => own.GetBaseDefinition().HasSameMetadataDefinitionAs(called.GetBaseDefinition()))
            .Where(_ => called.DeclaringType != typeof(object)) // a call of ToString or Equals is mostly for another object
            .Take(1),
        MethodInfo called => Methods.Where(called.HasSameMetadataDefinitionAs),
        _ => [],
    };

    private FieldInfo? Own(FieldInfo field) => All.FirstOrDefault(field.HasSameMetadataDefinitionAs);

    private List<Instruction> CodeOf(MethodBase method) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_code, method, out _) ??= Instruction.AllOf(method);
}
