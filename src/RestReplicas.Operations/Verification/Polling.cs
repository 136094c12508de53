namespace RestReplicas.Operations.Verification;

/// <summary>Repeats a check of the nodes until it succeeds. Nodes may be unreachable meanwhile.</summary>
internal static class Polling
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    /// <returns>False if the check did not succeed within the time limit.</returns>
    public static async Task<bool> Until(Func<Task<bool>> condition, TimeSpan limit)
    {
        for (var watch = Stopwatch.StartNew(); watch.Elapsed < limit; await Task.Delay(Interval))
        {
            try
            {
                if (await condition())
                {
                    return true;
                }
            }
            catch (Exception error) when (error is HttpRequestException or OperationCanceledException or IOException)
            {
                // The next attempt may reach the node.
            }
        }

        return false;
    }
}
