using RestReplicas.Storage.Constraints;

namespace RestReplicas.Documents;

/// <summary>Decides how many seats of <see cref="Scheduling.Scheduler.UniqueValues"/> a write takes.</summary>
internal static class UniqueValues
{
    /// <summary>A write with at most this many values takes none, and never waits.</summary>
    private const int Few = 100;

    /// <summary>Estimates the values in arrays that the changes take or release, without parsing or reading a document.</summary>
    public static int SeatsOf(IReadOnlyList<Change> changes, ConstraintSet constraints)
    {
        if (constraints.IsEmpty)
        {
            return 0;
        }

        var values = 0L;
        foreach (var change in changes)
        {
            var indexes = constraints[change.Collection].Enforced.Count(index => index.Definition.Paths.HasEach);
            values += indexes == 0 ? 0 : indexes * InOneIndex(change, isAlone: changes.Count == 1);
        }

        return values <= Few ? 0 : (int)Math.Min(values, UniqueDefinition.MaxValuesInEntry);
    }

    /// <summary>Only a single put is judged by its body. What a batch replaces or deletes can have many times its own values.</summary>
    private static int InOneIndex(Change change, bool isAlone) => change switch
    {
        Change.Put put when isAlone => Math.Min(put.Body.Span.Count((byte)',') + 1, UniqueDefinition.MaxValues),
        Change.Put or Change.Delete => UniqueDefinition.MaxValues,
        _ => 0,
    };
}
