using System.Buffers.Binary;

namespace RestReplicas.Storage.Rows;

/// <summary>
/// Links a version of a document to the earlier ones, like a skip list. A trail contains their count, and points to the previous version,
/// to the latest one whose ordinal is a multiple of 16, of 256, and so on. So one of a million versions is found in a few dozen steps, and
/// writes update no index.
/// </summary>
internal static class VersionTrail
{
    private const int Width = 16;

    /// <summary>
    /// A version's number is the index of the entry that ended it, followed by this many bits that count the versions ended by that entry.
    /// </summary>
    private const int NumberBits = 16;

    public static long FirstNumber(long index) => index << NumberBits;

    public static long IndexOf(long number) => number >> NumberBits;

    /// <param name="number">The number of the version that is added to the former ones.</param>
    public static byte[] Add(ReadOnlySpan<byte> trail, long number)
    {
        var count = trail.IsEmpty ? 1 : Read(trail, 0) + 1;
        var links = 1;
        for (var rest = count / Width; rest > 0; rest /= Width)
        {
            links++;
        }

        var next = new byte[(1 + links) * sizeof(long)];
        trail.CopyTo(next);
        Write(next, 0, count);
        long every = 1;
        for (var link = 1; link <= links && count % every == 0; link++)
        {
            Write(next, link, number);
            every *= Width;
        }

        return next;
    }

    /// <summary>The number of the previous version; 0 if there is none.</summary>
    public static long Last(ReadOnlySpan<byte> trail) => trail.IsEmpty ? 0 : Read(trail, 1);

    /// <summary>Returns the numbers of all linked versions, the oldest first. The last is that of the previous version.</summary>
    public static long[] Links(ReadOnlySpan<byte> trail)
    {
        var numbers = new long[Math.Max(0, (trail.Length / sizeof(long)) - 1)];
        for (var i = 0; i < numbers.Length; i++)
        {
            numbers[i] = Read(trail, numbers.Length - i);
        }

        return numbers;
    }

    /// <summary>Returns the oldest linked version that was replaced or removed by this entry or a later one; 0 if there is none.</summary>
    public static long Find(ReadOnlySpan<byte> trail, long index)
    {
        for (var link = (trail.Length / sizeof(long)) - 1; link > 0; link--)
        {
            var number = Read(trail, link);
            if (IndexOf(number) >= index)
            {
                return number;
            }
        }

        return 0;
    }

    private static long Read(ReadOnlySpan<byte> trail, int at) => BinaryPrimitives.ReadInt64BigEndian(trail[(at * sizeof(long))..]);

    private static void Write(Span<byte> trail, int at, long value) =>
        BinaryPrimitives.WriteInt64BigEndian(trail[(at * sizeof(long))..], value);
}
