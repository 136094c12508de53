namespace RestReplicas.Documents.BulkChanges;

/// <summary>Where an unfinished attempt of a bulk change has ended (<see cref="ResumePoints{T}"/>).</summary>
/// <param name="After">The id after which the remaining documents follow.</param>
/// <param name="First">The position of the first step; null if there is none yet.</param>
/// <param name="Last">The position of the last step; null if there is none yet.</param>
internal sealed record BulkResumePoint(string After, int Steps, int Changed, string? First, string? Last, Tally Tally);
