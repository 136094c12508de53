namespace RestReplicas.Documents.History;

/// <summary>The changes that a restore undoes. Without an end or a request, these are all deletions since a restore point.</summary>
/// <param name="At">The restore point before the changes.</param>
/// <param name="Until">The end of a period in which the deletions and writes of all clients are undone.</param>
/// <param name="Request">The only request whose deletions and writes are undone.</param>
public sealed record RestoreScope(PointInTime At, PointInTime? Until = null, RequestName? Request = null)
{
    public bool UndoesWrites => Until is not null || Request is not null;
}
