namespace RestReplicas.Harness.Disks;

/// <summary>A replica whose disk fails on command: a small library stands between it and the C library.</summary>
internal static class DiskFaults
{
    private const int Always = -1;

    private static readonly PreloadedLibrary Library = new("Disks/disk-faults.c");

    /// <summary>In the order of disk-faults.c.</summary>
    private enum Fault
    {
        SyncsHang,
        FsyncsFail,
        FdatasyncsFail,
        ReadsFail,
        ReadsBefore,
        QuotaExceeded,
        SyncDelay,
    }

    /// <summary>Before it starts.</summary>
    public static async Task Prepare(ReplicaProcess node)
    {
        End(node);
        await Library.PreloadInto(node);
        node.Settings["DISK_FAULTS"] = Control(node);
    }

    /// <summary>Returns the environment for processes whose syncs all take this much longer.</summary>
    /// <param name="control">The path of a new file, which must exist as long as they run.</param>
    public static async Task<Dictionary<string, string?>> SlowSyncs(string control, int milliseconds)
    {
        Set(control, Fault.SyncDelay, milliseconds);
        return new() { ["LD_PRELOAD"] = await Library.Compiled, ["DISK_FAULTS"] = control };
    }

    /// <summary>Syncs take as long as a test wants, though writes are done at once.</summary>
    public static void HangSyncs(ReplicaProcess node) => Set(node, Fault.SyncsHang, Always);

    public static void DelaySyncs(ReplicaProcess node, int milliseconds) => Set(node, Fault.SyncDelay, milliseconds);

    /// <param name="once">The next one only, of each kind; as a disk does that lost a few sectors.</param>
    public static void FailSyncs(ReplicaProcess node, bool once)
    {
        Set(node, Fault.FsyncsFail, once ? 1 : Always);
        Set(node, Fault.FdatasyncsFail, once ? 1 : Always);
    }

    /// <summary>The next commit's sync: no other is fdatasync.</summary>
    public static void FailCommit(ReplicaProcess node) => Set(node, Fault.FdatasyncsFail, 1);

    /// <summary>The database cannot be read.</summary>
    /// <param name="after">So many reads are still done.</param>
    public static void FailReads(ReplicaProcess node, int after)
    {
        Set(node, Fault.ReadsBefore, after);
        Set(node, Fault.ReadsFail, Always);
    }

    /// <summary>Nothing can be written until the reserve is deleted.</summary>
    public static void ExceedQuota(ReplicaProcess node) => Set(node, Fault.QuotaExceeded, Always);

    /// <summary>The disk works again.</summary>
    public static void End(ReplicaProcess node)
    {
        foreach (var fault in Enum.GetValues<Fault>())
        {
            Set(node, fault, 0);
        }
    }

    private static void Set(ReplicaProcess node, Fault fault, int value) => Set(Control(node), fault, value);

    private static void Set(string path, Fault fault, int value)
    {
        using var control = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.Write(control, MemoryMarshal.AsBytes([value]), (int)fault * sizeof(int));
    }

    private static string Control(ReplicaProcess node) => node.Log + ".faults";
}
