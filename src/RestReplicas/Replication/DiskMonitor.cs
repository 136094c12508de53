using RestReplicas.Common;
using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Replication;

/// <summary>Measures the disk's free space, and notes if the data directory is only in memory.</summary>
internal sealed class DiskMonitor(Node node, DataDirectory directory) : PollingService(TimeSpan.FromSeconds(5))
{
    private bool _knowsFormat;

    /// <summary>The last measurement; null before the first.</summary>
    public NodeReport.DiskSpace? Space { get; private set; }

    /// <summary>Looks on another thread, so that a disk that hangs does not delay the node's stop.</summary>
    protected internal override async Task Poll(CancellationToken stopping) =>
        await Task.Run(Look, CancellationToken.None).WaitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <param name="format">The name of the file system. .NET may call tmpfs "udev", which has the same magic number.</param>
    internal static Diagnostic? Judge(string format) => format is "tmpfs" or "ramfs" or "udev"
        ? new(
            "The data directory is in memory, so a restart of the machine or its container loses this node's data.",
            "If that happens to most voters, acknowledged writes are lost. Put Node:DataDirectory on a disk or a volume.",
            Severity.Note)
        : null;

    private void Look()
    {
        var drive = new DriveInfo(directory.Root);
        Space = new NodeReport.DiskSpace(drive.AvailableFreeSpace, drive.TotalSize);
        if (!_knowsFormat)
        {
            node.Warnings.Set(Topics.StorageInMemory, Judge(drive.DriveFormat));
            _knowsFormat = true;
        }
    }
}
