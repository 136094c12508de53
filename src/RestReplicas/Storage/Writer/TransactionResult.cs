namespace RestReplicas.Storage.Writer;

/// <summary>How a transaction of the <see cref="WriteConnection"/> ended. A closed set.</summary>
internal abstract record TransactionResult
{
    public sealed record Committed : TransactionResult
    {
        public static readonly Committed Instance = new();
    }

    /// <summary>The disk is full. The transaction was rolled back, and can be repeated.</summary>
    public sealed record NoSpace(Exception Cause) : TransactionResult;

    /// <summary>The transaction met damaged or unreadable data, and was rolled back.</summary>
    public sealed record Damaged(StateDamaged Damage, Exception Cause) : TransactionResult;

    /// <summary>It is not known what the file holds. The connection writes nothing more, and the node restarts from its file.</summary>
    public sealed record Failed(Exception Cause) : TransactionResult;
}
