namespace RestReplicas.Model.LogCommands;

/// <summary>The result of applying a command. It is the same on every node, and is stored with the log entry.</summary>
public abstract record Outcome
{
    /// <summary>All changes were applied. There is one result for each change, in order.</summary>
    /// <param name="Ids">
    /// Ids of the documents, in the same order. A repeated POST gets the id that was generated for the first one.
    /// </param>
    public sealed record Done(IReadOnlyList<ChangeResult> Results, IReadOnlyList<string> Ids) : Outcome
    {
        /// <summary>The outcome of <see cref="Change.DeleteAll"/>. Stored outcomes have the number in place of an id.</summary>
        /// <param name="documents">The number of documents that were visible.</param>
        public static Done OfEmptying(long documents) => new([ChangeResult.Deleted], [documents.ToString(CultureInfo.InvariantCulture)]);

        /// <summary>Returns the number of documents that an outcome made by <see cref="OfEmptying"/> has deleted.</summary>
        public long CountEmptied() => long.Parse(Ids[0], CultureInfo.InvariantCulture);
    }

    /// <summary>
    /// Nothing was changed: the precondition of change number <paramref name="Change"/> (zero-based) does not match the document's version
    /// <paramref name="Current"/>, which is null if there is no document.
    /// </summary>
    public sealed record PreconditionFailed(int Change, Position? Current) : Outcome;

    /// <summary>Nothing was changed: change number <paramref name="Change"/> needs a document that does not exist.</summary>
    public sealed record NotFound(int Change) : Outcome;

    /// <summary>
    /// Nothing was changed: the patch that is change number <paramref name="Change"/> cannot be applied to version
    /// <paramref name="Current"/>.
    /// </summary>
    public sealed record PatchFailed(int Change, Position Current, PatchError Error) : Outcome;

    /// <summary>
    /// Nothing was changed, and no idempotency record was stored: the document of change number <paramref name="Change"/>
    /// is not the version that the leader computed the change from, or the collection's constraints are not those that the leader applied.
    /// The leader computes it again.
    /// </summary>
    public sealed record Stale(int Change) : Outcome;

    /// <summary>Nothing was changed: the collection has the maximum number of indexes.</summary>
    public sealed record TooManyIndexes : Outcome;

    /// <summary>Nothing was changed: a change would give a value of a unique index to a second document.</summary>
    /// <param name="Holder">The id of the document that has the value.</param>
    public sealed record NotUnique(int Change, string Index, string Holder) : Outcome;

    /// <summary>Nothing was changed: with this change, the document or the command has too many values of unique indexes.</summary>
    public sealed record TooManyValues(int Change, string Index) : Outcome;

    /// <summary>Nothing was changed: the document of a change does not fit the schema.</summary>
    public sealed record SchemaViolation(int Change, IReadOnlyList<Violation> Violations) : Outcome;

    /// <summary>Nothing was changed: a unique index with that name has another definition.</summary>
    public sealed record OtherDefinition : Outcome;

    /// <summary>Nothing was changed: the idempotency key was used for another request.</summary>
    public sealed record KeyMismatch : Outcome;

    /// <summary>This attempt changed nothing, but an earlier one may have: the relay's key is older than all remembered keys.</summary>
    public sealed record KeyForgotten : Outcome;

    /// <summary>Nothing changed now: the idempotency key was used before, at <paramref name="At"/>, with this outcome.</summary>
    public sealed record Replayed(Position At, Outcome First) : Outcome;
}

public enum ChangeResult : byte
{
    Created = 0,
    Replaced = 1,
    Deleted = 2,
    Checked = 3,
}
