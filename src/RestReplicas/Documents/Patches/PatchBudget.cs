namespace RestReplicas.Documents.Patches;

/// <summary>
/// Counts the work of all patches of one request, and stops it at the limit, because a few bytes of operations can copy and search a large
/// document a thousand times. The unit is a byte of JSON that is parsed or copied.
/// </summary>
/// <param name="bytes">The limit (<see cref="DocumentOptions.MaxPatchWork"/>).</param>
public sealed class PatchBudget(long bytes)
{
    /// <summary>The number of members that can be searched, or moved in memory, in the time that it takes to parse one byte.</summary>
    private const int MembersPerByte = 8;

    private long _left = bytes;

    /// <summary>Raises the limit for a document that a filter has found, because the limits of lists already apply to reading it.</summary>
    public void Allow(long count) => _left += count;

    /// <exception cref="PatchBudgetException">This is more than the limit allows.</exception>
    public void Read(long count)
    {
        _left -= count;
        if (_left < 0)
        {
            throw new PatchBudgetException();
        }
    }

    /// <exception cref="PatchBudgetException">This is more than the limit allows.</exception>
    public void Visit(int members) => Read(members / MembersPerByte);
}

/// <summary>The patches of a request take more work than their limit allows.</summary>
public sealed class PatchBudgetException : Exception;
