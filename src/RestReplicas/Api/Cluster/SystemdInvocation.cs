namespace RestReplicas.Api.Cluster;

internal static class SystemdInvocation
{
    /// <summary>
    /// Returns the id that systemd has given to the start of a process; null without systemd. Programs that are started from a desktop's
    /// terminal can inherit the id of another service. Since version 248, systemd also says which process it has started.
    /// </summary>
    public static string? Of(Func<string, string?> readVariable, int processId)
    {
        var isInherited = readVariable("SYSTEMD_EXEC_PID") is { } started && started != processId.ToString(CultureInfo.InvariantCulture);
        return isInherited ? null : readVariable("INVOCATION_ID");
    }
}
