using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Queries;

/// <summary>A member that a query tests, sorts by or adds up.</summary>
/// <param name="Lists">The paths of the lists in whose elements the member is, the outermost first.</param>
/// <param name="TestsValue">False if the query only asks whether the member is null.</param>
internal sealed record UsedField(StoredMember Member, IReadOnlyList<string> Lists, bool TestsValue = true)
{
    /// <summary>Tells the uses apart that need different searches.</summary>
    public (string Path, Type Type, bool TestsValue) Key => (string.Join("[].", [.. Lists, Member.Path]), Member.Type, TestsValue);

    /// <summary>The other forms of the member, with paths that begin at the document.</summary>
    public IEnumerable<Undecided> Forms =>
        OtherForms.Of(Member, TestsValue).Select(form => form with { Documents = Lists.Reverse().Aggregate(form.Documents, InElements) });

    public static IEnumerable<UsedField> In(Condition predicate, IReadOnlyList<string> lists) =>
        predicate.Leaves().SelectMany(leaf => InLeaf(leaf, lists));

    private static IEnumerable<UsedField> InLeaf(Condition leaf, IReadOnlyList<string> lists) => leaf switch
    {
        Comparison comparison =>
            In(comparison.Test.Stored, lists).Prepend(new(comparison.Member, lists, TestsValue: comparison.Test.Values is not [null])),
        AnyElement any => In(any.Element, [.. lists, any.Path]),
        _ => [],
    };

    private static Condition InElements(Condition element, string list) => new AnyElement(list, element);
}
