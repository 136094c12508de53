namespace RestReplicas.Storage.State;

/// <param name="Outcome">Null for entries that are not commands.</param>
public sealed record AppliedEntry(Position Position, EntryKind Kind, Outcome? Outcome);
