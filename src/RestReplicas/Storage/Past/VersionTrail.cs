using System.Buffers.Binary;

namespace RestReplicas.Storage.Past;

/// <summary>
/// Links a version of a document to the earlier ones, like a skip list. A trail contains their count, and points to the previous version, to the latest
/// one whose ordinal is a multiple of 16, of 256, and so on. So one of a million versions is found in a few dozen steps, and writes update no index.
/// </summary>
internal static class VersionTrail
{
    private const int Width = 16;

    /// <summary>A version's number is the index of the entry that ended it, followed by this many bits that count the versions ended by that entry.</summary>
    private const int NumberBits = 16;

    public static long FirstNumber(long index) => index << NumberBits;

    public static long IndexOf(long number) => number >> NumberBits;

    /// <param name="number">The number of the version that is added to the former ones.</param>
    public static byte[] Add(ReadOnlySpan<byte> trail, long number)
    {
        var (count, marks) = (trail.IsEmpty ? 1 : Read(trail, 0) + 1, 1);
        for (var rest = count / Width; rest > 0; rest /= Width)
        {
            marks++;
        }

        var next = new byte[(1 + marks) * sizeof(long)];
        trail.CopyTo(next);
        BinaryPrimitives.WriteInt64BigEndian(next, count);
        for (var (mark, every) = (1, 1L); mark <= marks; mark++, every *= Width)
        {
            if (count % every == 0)
            {
                BinaryPrimitives.WriteInt64BigEndian(next.AsSpan(mark * sizeof(long)), number);
            }
        }

        return next;
    }

    /// <summary>The number of the previous version; 0 if there is none.</summary>
    public static long Last(ReadOnlySpan<byte> trail) => trail.IsEmpty ? 0 : Read(trail, 1);

    /// <summary>Returns the oldest stored version that was replaced or removed by this entry or a later one; 0 if there is none.</summary>
    public static long Find(ReadOnlySpan<byte> trail, long index)
    {
        for (var mark = (trail.Length / sizeof(long)) - 1; mark > 0; mark--)
        {
            if (Read(trail, mark) is var number && IndexOf(number) >= index)
            {
                return number;
            }
        }

        return 0;
    }

    private static long Read(ReadOnlySpan<byte> trail, int at) => BinaryPrimitives.ReadInt64BigEndian(trail[(at * sizeof(long))..]);
}
