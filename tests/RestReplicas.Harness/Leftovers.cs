namespace RestReplicas.Harness;

/// <summary>What a test leaves on disk.</summary>
internal static class Leftovers
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// Deletes a folder, although files may still appear in it: a node does not wait for its threads that write backups, and in the tests'
    /// process they outlive it. The workers of a server may outlive it, too.
    /// </summary>
    public static void Delete(string folder)
    {
        var watch = Stopwatch.StartNew();
        while (Directory.Exists(folder))
        {
            try
            {
                Directory.Delete(folder, recursive: true);
            }
            catch (IOException) when (watch.Elapsed < Limit)
            {
                Thread.Sleep(Pause);
            }
        }
    }
}
