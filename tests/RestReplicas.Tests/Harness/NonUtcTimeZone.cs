using System.Runtime.CompilerServices;

namespace RestReplicas.Tests.Harness;

/// <summary>
/// All tests run in a time zone that is none of whole hours: a time that is told as the machine's own, where it should be UTC, is
/// another one then.
/// </summary>
internal static class NonUtcTimeZone
{
    private static readonly TimeSpan Offset = new(5, 45, 0);

    /// <summary>A file of its own (RFC 9636, version 1: one type of time, no changes), for machines that know no zones.</summary>
    private static readonly byte[] Zone =
    [
        .. "TZif"u8, .. new byte[16], // version 1, and what is reserved
        .. new byte[16], // no leap seconds, no changes
        0, 0, 0, 1, 0, 0, 0, 4, // one type of time, four bytes of names
        0, 0, (byte)((int)Offset.TotalSeconds >> 8), (byte)(int)Offset.TotalSeconds, 0, 0,
        .. "FAR\0"u8,
    ];

    /// <summary>Checks nothing on Windows, where .NET ignores <c>TZ</c> and the tests run in the machine's zone.</summary>
    public static void AssertInstalled()
    {
        if (!CurrentSystem.IsWindows)
        {
            Assert.Equal(Offset, TimeZoneInfo.Local.BaseUtcOffset);
        }
    }

    [ModuleInitializer]
    internal static void Install()
    {
        var file = Path.GetTempFileName();
        File.WriteAllBytes(file, Zone);
        Environment.SetEnvironmentVariable("TZ", file);
        TimeZoneInfo.ClearCachedData();
        _ = TimeZoneInfo.Local; // read now: the file goes
        File.Delete(file);
    }
}
