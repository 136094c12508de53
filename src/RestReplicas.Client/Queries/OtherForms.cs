using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;
using RestReplicas.Client.Members;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Queries;

/// <summary>
/// Handles the documents that store a value otherwise than this program writes it: as <c>Stock</c> beside <c>stock</c>, or an enum by its
/// name instead of its number. Reading accepts most of these forms, but the cluster compares what is stored.
/// </summary>
internal static class OtherForms
{
    /// <summary>The limit for the values and conditions of all alternatives, which is well within those of the cluster.</summary>
    private const int MaxSize = 400;

    private const string WriteAgain = "Write each such document again with UpdateAsync(id, d => d).";

    /// <summary>Returns a filter that also decides the other forms; null if it would be too large.</summary>
    public static Condition? Select(Condition predicate) => AreTooMany(predicate) ? null : Matches.Certain(WithAlternatives(predicate));

    public static bool AreTooMany(Condition predicate) => SizeOf(predicate) > MaxSize;

    /// <summary>Returns a predicate in which each other form is an error.</summary>
    public static Condition Refuse(Condition predicate) => predicate.Replace(leaf => leaf switch
    {
        Comparison comparison => comparison with { Meaning = Or(Refuse(comparison.Meaning), InOtherForm(comparison)) },
        AnyElement any => any with { Element = Refuse(any.Element) },
        _ => leaf,
    });

    /// <summary>Returns the documents that a sort by the member would put in the wrong place.</summary>
    public static Undecided MisplacedBy(StoredMember member)
    {
        // A missing field sorts first, which is right for null, and for a default that the serializer leaves out.
        var lacksValue = Absence.AllOf(member)
            .Where(absence => !absence.IsKnown || (absence.HasValue && !member.Omits(absence.Value)))
            .Select(absence => absence.Documents);
        var isString = member.IsPlainNumber || member.ValueType.IsEnum ? FieldTest.HasType(member.Path, "string") : False;
        return new(
            Or(WithoutOwnPath(member, Or(lacksValue.Append(IsRespelled(member)))), isString),
            $"lacks '{member.Path}' or stores it in another form, so the cluster cannot sort it by the value that is read. {WriteAgain}");
    }

    private static Condition IsRespelled(StoredMember member) => Or(member.Fields.Select(field => field.IsRespelled));

    /// <summary>Adds a test that the condition implies, with which the cluster can use an index on the member.</summary>
    private static Condition WithoutOwnPath(StoredMember member, Condition condition) => And(Not(FieldTest.Exists(member.Path)), condition);

    private static Undecided InOtherForm(Comparison comparison)
    {
        var member = comparison.Member;
        var isOtherEnum = member.ValueType.IsEnum && comparison.Test.Values is not [null] ? HasOtherEnumForm(member) : False;
        return new(
            Or(WithoutOwnPath(member, IsRespelled(member)), isOtherEnum),
            $"stores '{member.Path}' under another name or in another form than this program writes it. {WriteAgain}");
    }

    private static Condition HasOtherEnumForm(StoredMember member)
    {
        var writesNames = member.AllValues.Take(1).Any(value => member.Write(value).StartsWith('"'));
        var spellings = member.AllValues.SelectMany(value => OtherSpellingsOf(member, value));
        return writesNames
            ? Or(UnsetEnum.HasOtherNumber(member), FieldTest.In(member.Path, spellings))
            : FieldTest.HasType(member.Path, "string");
    }

    private static long SizeOf(Condition predicate) => predicate.Leaves().Sum(leaf => leaf switch
    {
        Comparison { Member: var member, Test: var test } =>
            (3 + ((test.Values?.Count ?? 0) / 8) + SizeOf(test.Stored)) << member.Fields.Count(field => field.OtherName is not null),
        AnyElement any => SizeOf(any.Element),
        _ => 0L,
    });

    private static Condition WithAlternatives(Condition predicate) => predicate.Replace(leaf => leaf switch
    {
        Comparison comparison => WithAlternatives(comparison),
        AnyElement any => any with { Element = WithAlternatives(any.Element) },
        _ => leaf,
    });

    private static Condition WithAlternatives(Comparison comparison)
    {
        var (member, test, _) = comparison;
        var fields = member.Fields.ToList();
        var passes = Or(WithAlternatives(test.Stored), FieldTest.In(member.Path, OtherSpellingsThatPass(member, test)));
        var hasType = True;

        // Go outwards, so that the alternative for an object's other name has the alternatives for the fields inside it.
        foreach (var field in fields.AsEnumerable().Reverse())
        {
            var isRespelled = And(Not(FieldTest.Exists(field.Path)), field.IsRespelled);
            var underOtherName = isRespelled.IsFalse ? False : And(isRespelled, Respell(passes, field));
            var inAnySpelling = Or(
                passes,
                field.Path == member.Path ? underOtherName : WithoutOwnPath(member, underOtherName),
                test.IfMissing(Absence.Of(field, member)));
            passes = And(field.Parent!.CastTest ?? True, inAnySpelling);
            hasType = And(hasType, field.Parent.CastTest ?? True);
        }

        // No filter compares a number in a string, except with a value.
        var isNumberInString = member.IsPlainNumber && test.Values is null ? FieldTest.HasType(member.Path, "string") : False;
        return Or(passes, new Undecided(Or(isNumberInString, Not(hasType))));
    }

    /// <summary>Returns the same condition for a document that has the field under its other name.</summary>
    private static Condition Respell(Condition condition, StoredMember field)
    {
        var otherPath = field.Parent!.PathOf(field.OtherName!);
        return condition.Replace(leaf => leaf switch
        {
            FieldTest test => test with { Path = Move(test.Path) },
            AnyElement any => any with { Path = Move(any.Path) },
            Undecided undecided => undecided with { Documents = Respell(undecided.Documents, field) },
            _ => throw new UnreachableException(),
        });

        string Move(string path) =>
            FieldPath.IsWithin(path, field.Path, StringComparison.Ordinal) ? otherPath + path[field.Path.Length..] : path;
    }

    private static IEnumerable<string> OtherSpellingsThatPass(StoredMember member, ValueTest test)
    {
        var isRangeOfEnum = member.ValueType.IsEnum && test.Stored is FieldTest { Operator: var kind } && kind.IsRange();
        var values = test.Values ?? (isRangeOfEnum ? [.. member.AllValues.Where(test.Holds)] : []);
        return values.SelectMany(value => OtherSpellingsOf(member, value));
    }

    /// <summary>Returns the JSON that other programs and earlier settings write for a value.</summary>
    private static IEnumerable<string> OtherSpellingsOf(StoredMember member, object? value)
    {
        if (value is null)
        {
            return [];
        }

        if (value is Enum named)
        {
            var name = named.ToString();
            string[] names = [name, JsonNamingPolicy.CamelCase.ConvertName(name), name.ToLowerInvariant(), name.ToUpperInvariant()];
            var ownForms = member.AllValues.Append(value).Select(member.Write);
            return names.Select(JsonText.Quote).Append(named.ToString("D")).Except(ownForms);
        }

        var json = member.Write(value);
        if (member.IsPlainNumber && member.NumberHandling.HasFlag(JsonNumberHandling.AllowReadingFromString) && JsonText.IsLiteral(json))
        {
            return [JsonText.Quote(json)];
        }

        return member is { IsNumberAsText: true, HasOwnConverter: false } && JsonText.IsLiteral(JsonText.Unquote(json))
            ? [JsonText.Unquote(json)]
            : [];
    }
}
