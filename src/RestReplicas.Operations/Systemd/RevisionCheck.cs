namespace RestReplicas.Operations.Systemd;

/// <summary>Decides whether a node's folder may replace the installed one.</summary>
/// <param name="Refusal">Why that needs <c>--replace</c>; null if it does not.</param>
internal sealed record RevisionCheck(string? Refusal = null, string? Warning = null)
{
    private const string UpgradeAdvice = "To upgrade only the program, run 'service install' without a folder.";

    public static RevisionCheck Of(FolderDelivery delivery)
    {
        var (source, installed) = delivery;
        if (delivery.IsInPlace)
        {
            return new RevisionCheck();
        }

        if (source.Revision is not { } revision)
        {
            return new RevisionCheck(Warning:
                $"{source.Root} has no revision, so it is installed even if it is outdated. To give it one, run 'cluster renew' of this "
                + "release in the newest cluster's folder, and copy the node's folder again.");
        }

        if (revision < installed.Revision)
        {
            return new RevisionCheck(Refusal:
                $"{source.Root} is older than {installed.Root}: it has revision {revision}, and the node has {installed.Revision}. "
                + $"Nothing was changed.\nCopy the node's folder from the newest cluster's folder. {UpgradeAdvice} "
                + "To undo the newer changes, add --replace.");
        }

        if (revision == installed.Revision && delivery.FindChangedFiles() is { Count: > 0 } files)
        {
            return new RevisionCheck(Refusal:
                $"{source.Root} and {installed.Root} both have revision {revision}, but differ in {string.Join(", ", files)}. "
                + "Nothing was changed.\nIf you have changed this folder by hand or with an earlier release, add --replace. If the node "
                + $"has somebody else's changes, get their cluster's folder, and repeat your changes there. {UpgradeAdvice}");
        }

        return new RevisionCheck();
    }
}
