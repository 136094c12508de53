namespace RestReplicas.Model.Json;

/// <summary>Growing arrays from the shared pool. Each begins as an empty array.</summary>
internal static class Pooled
{
    /// <summary>Replaces an array that is too short, and keeps its content.</summary>
    public static void Reserve<T>(ref T[] array, int length)
    {
        if (length <= array.Length)
        {
            return;
        }

        var larger = ArrayPool<T>.Shared.Rent(Math.Max(length, 64));
        array.AsSpan().CopyTo(larger);
        Return(ref array);
        array = larger;
    }

    public static void Return<T>(ref T[] array)
    {
        if (array.Length > 0)
        {
            ArrayPool<T>.Shared.Return(array);
            array = [];
        }
    }
}
