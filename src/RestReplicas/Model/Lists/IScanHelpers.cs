namespace RestReplicas.Model.Lists;

/// <summary>Threads that help one query with a long scan.</summary>
public interface IScanHelpers
{
    /// <summary>The most helpers that a query can ever get.</summary>
    int MaxCount { get; }

    /// <summary>The number of rows that a thread reads at a time.</summary>
    int PieceRows { get; }

    /// <summary>Whether helpers must end, because other work waits. Can be read from any thread.</summary>
    bool MustYield { get; }

    /// <summary>Returns the number of helpers for the next pieces. A scan calls it before each piece of its own.</summary>
    int CountAvailable();

    /// <summary>Starts the work on a helper thread. Returns null if no thread is free now.</summary>
    Task<T>? TryBegin<T>(Func<T> work);
}
