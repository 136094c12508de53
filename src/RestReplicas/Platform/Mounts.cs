namespace RestReplicas.Platform;

internal static class Mounts
{
    /// <summary>Returns the mounted file systems, as lines in the format of fstab. Empty on other systems than Linux.</summary>
    public static string[] Read() => CurrentSystem.IsLinux ? File.ReadAllLines("/proc/self/mounts") : [];
}
