using System.Linq.Expressions;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;
using RestReplicas.Client.Queries;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Updates;

/// <summary>Changes of a list's matching elements, which the cluster finds with an array filter. Paths begin at the element.</summary>
internal sealed record ElementUpdate(Condition Match, TypedUpdate Changes)
{
    /// <summary>
    /// Returns the operation on a list. A document with an element of an earlier form is refused, because a fill names only one element.
    /// </summary>
    public UpdateOperation On(StoredMember list, Expression source)
    {
        if (Changes is { Operations: [] } or { Expires: not null } || Changes.Operations.Any(IsOnlyForDocuments))
        {
            throw Unsupported.Because(source, "An element needs a change, other than Rename, SetOnInsert, ExpireAfter and ModifyElements.");
        }

        var unfit = And(Match, Or(Not(Match), new LegacyValues(Changes, compared: []).Unfit));
        var documents = Matches.Possible(new AnyElement(list.Path, unfit));
        return new UpdateOperation(UpdateOperator.InElements, list, "") { Elements = this, Undecided = documents };

        static bool IsOnlyForDocuments(UpdateOperation change) =>
            change.Operator is UpdateOperator.Rename or UpdateOperator.SetOnInsert or UpdateOperator.InElements;
    }

    /// <param name="name">The name for which the filter stands in the update's paths.</param>
    public string WriteFilter(string name)
    {
        var filter = And(FieldTest.HasType(name, "object"), Matches.Certain(Match).Replace(leaf => InElement((FieldTest)leaf)));
        return WhereJson.Write(filter.IsFalse ? new FieldTest(name, FilterOperator.In, "[]") : filter);

        FieldTest InElement(FieldTest test) => test with { Path = FieldPath.Join(name, test.Path) };
    }
}
