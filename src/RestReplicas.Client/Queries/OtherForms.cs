using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;
using RestReplicas.Client.Members;
using RestReplicas.Client.Objects;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Queries;

/// <summary>
/// Finds the documents that store a value otherwise than this program writes it: as <c>Stock</c> beside <c>stock</c>, or an enum by its
/// name instead of its number. A query asks only for the program's own form, so it must not run while there are such documents.
/// </summary>
internal static class OtherForms
{
    public const string WriteAgain = "Write each such document again with UpdateAsync(id, d => d).";

    private static readonly string[] NamedNumbers = ["\"NaN\"", "\"Infinity\"", "\"-Infinity\""];

    /// <summary>Returns a predicate in which each other form is an error.</summary>
    public static Condition Refuse(Condition predicate) => predicate.Replace(leaf => leaf switch
    {
        Comparison comparison => Refuse(comparison, [.. Of(comparison.Member, testsValue: comparison.Test.Values is not [null])]),
        AnyElement any => any with { Element = Refuse(any.Element) },
        _ => leaf,
    });

    /// <summary>Returns each other form of a member, with its error.</summary>
    /// <param name="testsValue">False if only the names of the fields matter.</param>
    public static IEnumerable<Undecided> Of(StoredMember member, bool testsValue = true)
    {
        // The test for the member's own path lets the cluster use an index on the member.
        var isRespelled = And(Not(FieldTest.Exists(member.Path)), Or(member.Fields.Select(field => field.IsRespelled)));
        Undecided[] forms =
        [
            new(isRespelled, $"stores '{member.Path}' under another name than this program writes. {WriteAgain}"),
            testsValue && !member.IsUnionValue ? OfValue(member) : new(False),
        ];
        return forms.Where(form => !form.Documents.IsFalse);
    }

    public static bool WritesNamedNumbers(StoredMember member) =>
        member.IsPlainNumber
        && member.NumberHandling.HasFlag(JsonNumberHandling.AllowNamedFloatingPointLiterals)
        && !Numbers.IsInteger(member.ValueType)
        && member.ValueType != typeof(decimal);

    private static Comparison Refuse(Comparison comparison, List<Undecided> forms)
    {
        var inOwnForm = And(Refuse(comparison.Meaning), Not(Or(forms.Select(form => form.Documents))));
        return comparison with { Meaning = Or([inOwnForm, .. forms]) };
    }

    private static Undecided OfValue(StoredMember member)
    {
        var isString = FieldTest.HasType(member.Path, "string");
        if (member.ValueType.IsEnum && member.AllValues.FirstOrDefault() is Enum first)
        {
            return member.Write(first).StartsWith('"')
                ? InOtherForm(member, Or(UnsetEnum.HasOtherNumber(member), FieldTest.In(member.Path, OtherNamesOf(member))), "")
                : InOtherForm(member, isString, AdviseSet(member, $"{first}", $"{TypeNames.Of(member.ValueType)}.{first}"));
        }

        if (member.IsPlainNumber)
        {
            var isQuoted = And(isString, WritesNamedNumbers(member) ? Not(FieldTest.In(member.Path, NamedNumbers)) : True);
            var isRead = member.NumberHandling.HasFlag(JsonNumberHandling.AllowReadingFromString);
            return InOtherForm(member, isQuoted, isRead ? "" : AdviseSet(member, "7", "7"));
        }

        return member is { IsNumberAsText: true, HasOwnConverter: false }
            ? InOtherForm(member, FieldTest.HasType(member.Path, "number"), "")
            : new(False);
    }

    /// <param name="advice">Empty if the program can read the other form.</param>
    private static Undecided InOtherForm(StoredMember member, Condition documents, string advice) =>
        new(documents, $"stores '{member.Path}' in another form than this program writes. {(advice == "" ? WriteAgain : advice)}");

    /// <summary>Returns the repair of a string that the program cannot read.</summary>
    private static string AdviseSet(StoredMember member, string stored, string value) => member.CSharpPath is { } property
        ? "Set the value for each stored string, as in "
            + $"Where($\"{member.Path}={stored}\").ModifyAsync(u => u.Set(d => d.{property}, {value}))."
        : "Read each such document through Collection<JsonElement>, and put it with the corrected value.";

    /// <summary>Returns the JSON that other programs and earlier settings write for the names of an enum.</summary>
    private static IEnumerable<string> OtherNamesOf(StoredMember member)
    {
        var names = member.AllValues.Select(value => $"{value}").SelectMany(name =>
            (string[])[name, JsonNamingPolicy.CamelCase.ConvertName(name), name.ToLowerInvariant(), name.ToUpperInvariant()]);
        return names.Select(JsonText.Quote).Except(member.AllValues.Select(member.Write));
    }
}
