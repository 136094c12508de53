using RestReplicas.Model.Json;
using RestReplicas.Model.Values;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Constraints;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents.Patches;

/// <summary>
/// The document that an upsert would create, and the unique value that names it. Both are checked even if the document exists, so that a
/// wrong request fails in a program's first test, and not at its first new document.
/// </summary>
public sealed class Upsert(UpsertSeed seed, Patch.Update update, Expiry? expiry, string newId)
{
    internal const string ReplaceIndex = "Create the index again under another name, and then delete the old one.";

    private const string Parameter = "upsert";

    /// <summary>The expiry of a new document.</summary>
    internal Expiry? Expiry => expiry;

    /// <summary>The id of a new document that is named by its value.</summary>
    internal string NewId => newId;

    /// <summary>Returns the new document, or the refusal.</summary>
    /// <exception cref="WorkBudgetException">The update takes too much work.</exception>
    internal (byte[]? Body, WriteResult? Refusal) Create(DocumentOptions limits, Collation collation, WorkBudget work)
    {
        var (body, fault) = update.Create(seed, limits, collation, work);
        return (body, fault is null ? null : new DocumentRefusal.CannotCreate(fault));
    }

    /// <summary>Returns the value of the oldest unique index that the filter names and the new document has, or the refusal.</summary>
    internal (UniqueValue? Value, WriteResult? Refusal) FindValue(string collection, byte[] created, DocumentReader reader, WorkBudget work)
    {
        var indexes = reader.Constraints[collection].Enforced;
        work.Read((long)indexes.Length * (seed.Document.Length + created.Length));
        var named = indexes.Select(NamedIn).OfType<UniqueValue>().ToList();
        if (named is [])
        {
            var forCase = seed.IgnoresCase ? " With $ieq, the index needs ignoreCase." : "";
            return Refuse(
                "An upsert needs a 'where' with one '.id', or with a value other than null for each path of a unique index, so that it "
                + $"never creates two documents. PUT /v1/{collection}/_indexes/NAME with \"unique\": true creates one.{forCase} "
                + "$elemMatch, ranges and negations name no value. With those, leave 'upsert' out, and POST the document after a 404.");
        }

        var held = named.FindAll(each => each.IsHeldBy(created));
        if (held is [])
        {
            return Refuse(
                $"The new document would not have the value that 'where' names in the unique index '{named[0].Index.Row.Name}', so each "
                + "request would create another one. The update must keep that value, and the document must match the index's filter.");
        }

        // While an index is being replaced, the new one is used only when it is ready.
        var candidates = held.Where((each, age) => age == 0 || each.Index.Row.State == ConstraintState.Ready);
        var (value, fit) = candidates.Select(each => (Value: each, Fit: each.FitTo(reader.Collation, created))).MinBy(each => each.Fit);
        if (fit == CollationFit.Differs)
        {
            return Refuse(
                $"The unique index '{value.Index.Row.Name}' is from before an upgrade. It ignores only the case of A to Z, and takes a "
                + $"time with a zone for a string, so an upsert by this value could create a second match. {ReplaceIndex}");
        }

        return (value, FindObstacle(value.Index.Row));
    }

    private static (UniqueValue?, WriteResult?) Refuse(string why) =>
        (null, new DocumentRefusal.Unclear(Parameter, $"{why} Nothing was changed."));

    private static DocumentRefusal.NotReady? FindObstacle(ConstraintRow index) =>
        index.State == ConstraintState.Ready
            ? null
            : new($"The unique index '{index.Name}' is still checking the stored documents. "
                + $"Wait until GET /v1/{index.Collection}/_indexes/{index.Name} says that it is ready.");

    private UniqueValue? NamedIn(UniqueIndex index)
    {
        var comparesAlike = index.Definition.IgnoresCase || !seed.IgnoresCase;
        return comparesAlike && index.Definition.KeysWithoutFilter(seed.Document.Span) is [var key] ? new(index, key) : null;
    }
}
