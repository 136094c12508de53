using RestReplicas.Common;
using RestReplicas.Replication.Status;
using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Replication;

/// <summary>Takes a node out of its cluster if its database or WAL is deleted (PROTOCOL.md, Disks that fail).</summary>
internal sealed class LostFileWatch(Node node, DataDirectory directory) : PollingService(TimeSpan.FromSeconds(1))
{
    private volatile bool _isWalCopied;

    protected internal override async Task Poll(CancellationToken stopping)
    {
        // A node that stops does not wait for a disk that hangs.
        await Task.Run(Check, stopping).WaitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task Check()
    {
        if (directory.Files.FindLost() is not { } file)
        {
            return;
        }

        var status = node.Status;
        var diagnostic = new Diagnostic(
            $"'{file}' was deleted, moved or replaced, so this node saves no more writes.",
            $"{Advise(status)} See 'Deleted files' in docs/operate/troubleshooting.md.",
            Severity.Critical);
        node.Warnings.Set(Topics.Files, diagnostic);
        if (!status.IsSoleVoter)
        {
            await node.Transfer(to: null, CancellationToken.None);
            node.Retire();
        }

        node.Store?.Repairs.RescueWal(isCopied => _isWalCopied = isCopied);
    }

    private string Advise(NodeStatus status)
    {
        if (directory.Files.HasLostOnlyWal())
        {
            return _isWalCopied
                ? "The database now has all that the WAL had, so restart the node."
                : "Do not stop it yet: it copies the WAL into the database, and this warning will say when that is done.";
        }

        return status.IsSoleVoter
            ? "Do not stop it yet, because it may have the only copy. First save its data with "
                + $"'restreplicas export --from {ShellWord.Of(status.Address.PublicUrl)} --output saved.ndjson'."
            : "If another node leads, restart this one, and it gets the data again. If none does, do not stop it yet.";
    }
}
