using RestReplicas.Storage.Constraints;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>
/// How far a request has come, for a repetition with the same key. All releases store the ids of a command with its key, so this record is
/// stored as the id of a document that a check requires not to exist. Stored keys have such ids, so their form must not
/// change. What concerns constraints follows only if there is any, which needs <see cref="ClusterLevel.Constraints"/>.
/// </summary>
/// <param name="MaxDocuments">The limit of the request. Only release 1.0.2555 reads it.</param>
/// <param name="Tally">At the end of a request, that of all its steps. In a step, what was counted since the previous entry.</param>
/// <param name="Next">The id after which the remaining documents follow; null if none remain.</param>
public sealed record StoredProgress(int MaxDocuments, Tally Tally, string? Next)
{
    /// <summary>No client can use this character in an id. It sorts last, so that no document follows it.</summary>
    public const string Prefix = "\u007f";

    /// <summary>
    /// Returns a check that reveals what is stored under a key. A known key replays its outcome. With a new key, the check fails as
    /// stale, which is not stored, so the key stays unused.
    /// </summary>
    public static Change.Check Probe(string collection)
    {
        var anyVersion = new Position(new Term(1), 1);
        return new Change.Check(collection, Prefix, new Condition.Unchanged(anyVersion));
    }

    /// <summary>Returns null for the id of a document.</summary>
    public static StoredProgress? Parse(string id)
    {
        if (!id.StartsWith(Prefix, StringComparison.Ordinal)
            || id[Prefix.Length..].Split(' ') is not [var max, var skipped, var next, .. var ofConstraints])
        {
            return null;
        }

        var tally = ofConstraints is [var invalid, var conflicts, .. var named]
            ? new Tally(Number(skipped), Number(invalid), Number(conflicts), [.. named.Select(ParseConflict)])
            : Tally.None with { Skipped = Number(skipped) };
        return new StoredProgress(Number(max), tally, Next: next.Length == 0 ? null : next);
    }

    /// <summary>Returns an outcome as clients may see it: without the record, which is the last change of its command.</summary>
    public static Outcome RemoveFrom(Outcome outcome) => outcome switch
    {
        Outcome.Done { Ids: [.., var last] } done when last.StartsWith(Prefix, StringComparison.Ordinal) =>
            new Outcome.Done([.. done.Results.SkipLast(1)], [.. done.Ids.SkipLast(1)]),
        Outcome.Replayed replay => replay with { First = RemoveFrom(replay.First) },
        _ => outcome,
    };

    public Change.Check ToCheck(string collection) => new(collection, ToString(), new Condition.Absent());

    public override string ToString()
    {
        var text = string.Create(CultureInfo.InvariantCulture, $"{Prefix}{MaxDocuments} {Tally.Skipped} {Next}");
        var named = string.Concat(Tally.Conflicting.Select(conflict => $" {conflict.Id}/{conflict.Index}/{conflict.Holder}"));
        return Tally.ConcernsConstraints
            ? string.Create(CultureInfo.InvariantCulture, $"{text} {Tally.Invalid} {Tally.Conflicts}{named}")
            : text;
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static Conflict ParseConflict(string text)
    {
        var parts = text.Split('/');
        return new(Id: parts[0], Index: parts[1], Holder: parts[2].Length == 0 ? null : parts[2]);
    }
}
