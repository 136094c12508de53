using System.Runtime.CompilerServices;

namespace RestReplicas.Model.Json;

/// <summary>
/// Counts the work of one job: a validation, a filter, or the patches of a request. A unit is about a nanosecond of the slowest case of
/// each step. Once the budget is spent, a step throws, or returns immediately with a result that means nothing. So the owner of the budget
/// checks <see cref="IsSpent"/> last.
/// </summary>
public sealed class WorkBudget(long units)
{
    /// <summary>The bytes of JSON that the quick budget covers.</summary>
    public const int QuickBytes = 16 * 1024;

    /// <summary>The work to parse or copy a byte of JSON.</summary>
    public const int UnitsPerByte = 13;

    /// <summary>The work that a request may do on its own thread: at most about 0.2 ms.</summary>
    public const long QuickUnits = QuickBytes * UnitsPerByte;

    /// <summary>The deepest documents have 512 levels, and a recursive schema takes about three steps for each.</summary>
    private const int MaxDepth = 2_000;

    private long _remaining = units;
    private int _depth;

    public bool IsSpent => _remaining < 0;

    public long Remaining => _remaining;

    /// <summary>The size of the budget at its beginning.</summary>
    public long Units { get; } = units;

    /// <summary>Whether this is a first try on a request's thread, after which the job may begin again with its real budget.</summary>
    public bool IsQuick { get; private init; }

    public static WorkBudget Quick() => new(QuickUnits) { IsQuick = true };

    public static WorkBudget OfBytes(long bytes) => new(bytes * UnitsPerByte);

    /// <summary>Begins the next job, for an owner that does one after another.</summary>
    public void Refill(long work) => _remaining = work;

    /// <summary>Returns whether the budget covers the work.</summary>
    public bool Spend(long work)
    {
        _remaining -= work;
        return _remaining >= 0;
    }

    /// <summary>Spends the work to parse or copy so many bytes.</summary>
    /// <exception cref="WorkBudgetException">The budget does not cover it.</exception>
    public void Read(long bytes)
    {
        if (!Spend(bytes * UnitsPerByte))
        {
            throw new WorkBudgetException();
        }
    }

    /// <summary>Raises the budget by the work to read so many bytes.</summary>
    public void Allow(long bytes) => _remaining += bytes * UnitsPerByte;

    /// <summary>Spends all that is left, before a step whose work is not counted.</summary>
    public void GiveUp() => _remaining = -1;

    /// <summary>Begins a recursive step, which <see cref="Leave"/> ends. Recursion that is too deep spends the whole budget.</summary>
    public bool TryEnter(long work)
    {
        if (!Spend(work))
        {
            return false;
        }

        // The count decides on threads of the default size. The runtime is asked for the sake of smaller ones.
        if (_depth == MaxDepth || (_depth % 16 == 15 && !RuntimeHelpers.TryEnsureSufficientExecutionStack()))
        {
            GiveUp();
            return false;
        }

        _depth++;
        return true;
    }

    public void Leave() => _depth--;
}

/// <summary>A job takes more work than its budget allows.</summary>
public sealed class WorkBudgetException : Exception;
