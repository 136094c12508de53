namespace RestReplicas.Storage.Rows;

/// <summary>
/// Limits what is removed in one transaction. SQLite reads every page of a row that it deletes, and a deleted document is copied into the
/// history, so writes wait for a time that grows with the size of the rows.
/// </summary>
internal static class RemovalStep
{
    /// <summary>A step ends with the row with which it reaches this size.</summary>
    public const long MaxBytes = 4 << 20;

    /// <summary>Returns the first rows, as many as belong to one step.</summary>
    public static List<T> Take<T>(IEnumerable<T> rows, Func<T, long> bytesOf)
    {
        var step = new List<T>();
        var bytes = 0L;
        foreach (var row in rows.TakeWhile(_ => bytes < MaxBytes))
        {
            step.Add(row);
            bytes += bytesOf(row);
        }

        return step;
    }
}
