namespace RestReplicas.Replication.Peers.Headers;

/// <summary>
/// The header that tells how fast the sender's machine is.
/// </summary>
/// <remarks>
/// Example: <c>disk=3.1, processor=0.4, overdrawn=6, pace=2400, behind, stands-back</c>. Times are in milliseconds.
/// Readers ignore the items that they do not know between the second and the last.
/// </remarks>
internal static class MachineHeader
{
    public const string Name = "Replica-Machine";
    private const string Behind = "behind";
    private const string StandsBack = ", stands-back";

    public static string Text(MachineReport machine)
    {
        var disk = machine.Disk.TotalMilliseconds;
        var processor = machine.Processor.TotalMilliseconds;
        var standsBack = machine.StandsBack ? StandsBack : "";
        return string.Create(CultureInfo.InvariantCulture, $"disk={disk:0.#}, processor={processor:0.#}{Text(machine.Load)}{standsBack}");
    }

    /// <param name="value">The value of the header; null if there was none.</param>
    public static MachineReport? Read(string? value)
    {
        if (value?.Split(", ") is not [var diskText, var processorText, .. var items])
        {
            return null;
        }

        if (ReadDuration(diskText, "disk=") is not { } disk || ReadDuration(processorText, "processor=") is not { } processor)
        {
            return null;
        }

        var overdrawn = (IoWork)ReadNumber(items, "overdrawn=") & IoWork.Writes;
        var load = new IoLoad(overdrawn, items.Contains(Behind), ReadNumber(items, "pace="));
        return new MachineReport(disk, processor, value.EndsWith(StandsBack, StringComparison.Ordinal)) { Load = load };
    }

    private static string Text(IoLoad load)
    {
        var behind = load.IsBehind ? $", {Behind}" : "";
        return load == default
            ? ""
            : string.Create(CultureInfo.InvariantCulture, $", overdrawn={(int)load.Overdrawn}, pace={load.Pace}{behind}");
    }

    /// <summary>Returns 0 if no item has the prefix and a number.</summary>
    private static int ReadNumber(string[] items, string prefix)
    {
        var item = Array.Find(items, item => item.StartsWith(prefix, StringComparison.Ordinal)) ?? prefix;
        return int.TryParse(item.AsSpan(prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
    }

    private static TimeSpan? ReadDuration(string text, string prefix)
    {
        if (!text.StartsWith(prefix, StringComparison.Ordinal))
        {
            return null;
        }

        var number = text.AsSpan(prefix.Length);
        return double.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var milliseconds)
            ? TimeSpan.FromMilliseconds(Math.Min(milliseconds, int.MaxValue))
            : null;
    }
}
