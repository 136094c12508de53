namespace RestReplicas.Operations.Common;

/// <summary>Converts a sequence on several processors, in order. Unlike PLINQ, it limits the bytes that it reads ahead.</summary>
internal static class OrderedWork
{
    /// <summary>Large enough to outweigh the cost of a task, and small enough that few results survive a garbage collection.</summary>
    private const int ChunkBytes = 64 * 1024;

    /// <summary>More would not help, because one thread reads the items and takes the results.</summary>
    private const int MaxChunks = 8;

    /// <param name="bytesOf">Estimates the memory for an item and its result.</param>
    /// <param name="convert">Called concurrently.</param>
    public static IEnumerable<TResult> Select<T, TResult>(IEnumerable<T> items, Func<T, long> bytesOf, Func<T, TResult> convert) =>
        Convert(Chunks(items, bytesOf), convert).SelectMany(results => results);

    private static IEnumerable<List<TResult>> Convert<T, TResult>(IEnumerable<List<T>> chunks, Func<T, TResult> convert)
    {
        var running = new Queue<Task<List<TResult>>>();
        foreach (var chunk in chunks)
        {
            running.Enqueue(Task.Run(() => chunk.ConvertAll(convert.Invoke)));
            if (running.Count == MaxChunks)
            {
                yield return running.Dequeue().GetAwaiter().GetResult();
            }
        }

        foreach (var rest in running)
        {
            yield return rest.GetAwaiter().GetResult();
        }
    }

    private static IEnumerable<List<T>> Chunks<T>(IEnumerable<T> items, Func<T, long> bytesOf)
    {
        var chunk = new List<T>();
        var bytes = 0L;
        foreach (var item in items)
        {
            chunk.Add(item);
            bytes += bytesOf(item);
            if (bytes >= ChunkBytes)
            {
                yield return chunk;
                chunk = [];
                bytes = 0;
            }
        }

        yield return chunk;
    }
}
