namespace RestReplicas.Peers;

/// <summary>
/// The header of a response that tells how fast the sender's machine is. Earlier releases ignore the header, and send none.
/// </summary>
/// <remarks>Example: <c>disk=3.1, processor=0.4, stands-back</c>, in milliseconds.</remarks>
internal static class MachineHeader
{
    public const string Name = "Replica-Machine";
    private const string StandsBack = ", stands-back";

    public static string Text(MachineReport machine)
    {
        var disk = machine.Disk.TotalMilliseconds;
        var processor = machine.Processor.TotalMilliseconds;
        var standsBack = machine.StandsBack ? StandsBack : "";
        return string.Create(CultureInfo.InvariantCulture, $"disk={disk:0.#}, processor={processor:0.#}{standsBack}");
    }

    /// <param name="value">The value of the header; null if there was none.</param>
    public static MachineReport? Read(string? value)
    {
        if (value?.Split(", ") is not [var diskText, var processorText, ..])
        {
            return null;
        }

        if (ReadDuration(diskText, "disk=") is not { } disk || ReadDuration(processorText, "processor=") is not { } processor)
        {
            return null;
        }

        return new MachineReport(disk, processor, value.EndsWith(StandsBack, StringComparison.Ordinal));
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
