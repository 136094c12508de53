using RestReplicas.Api.Cluster;
using RestReplicas.Configuration;
using RestReplicas.Configuration.Loading;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Administration;

/// <summary>Replaces the nodes' shared secret in two deliveries, so that any two nodes always have a secret in common.</summary>
internal sealed class SecretChange(ClusterFolder folder)
{
    public const string Command = "restreplicas cluster change-secret";

    private string SecretFile => folder.PathOf(FileNames.Secret);

    private string PreviousFile => folder.PathOf(FileNames.PreviousSecret);

    /// <summary>Begins the change. A repeated call makes no third secret, because some nodes may still have only the first.</summary>
    public void Begin()
    {
        using var folderLock = folder.Lock();
        folder.Validate();
        RefuseOwnSettings();
        if (!File.Exists(PreviousFile) || string.IsNullOrWhiteSpace(File.ReadAllText(PreviousFile)))
        {
            AtomicFile.Copy(SecretFile, PreviousFile);
        }

        // Save the setting first, so that no interruption leaves a folder that has only the new secret.
        folder.Description.AcceptsPreviousSecret = true;
        folder.Save();
        if (HasNewSecret())
        {
            Console.WriteLine("A change has begun already, and its new secret is kept. For another secret, finish it and begin again.");
        }
        else
        {
            AtomicFile.Write(SecretFile, RandomNumberGenerator.GetHexString(64, lowercase: true) + "\n");
            folder.Save();
            Console.WriteLine("The nodes' folders have a new secret, and still accept the old one.");
        }

        Console.WriteLine(ClusterFolder.DeliveryAdvice);
        Console.WriteLine($"Then lock out the old secret: {Command} --finish");
    }

    public async Task Finish(ClusterApi api, CancellationToken stop)
    {
        using var folderLock = folder.Lock();
        folder.Validate();
        if (!folder.Description.AcceptsPreviousSecret || !HasNewSecret())
        {
            throw new UserErrorException($"This folder has no unfinished change of the secret. Nothing was changed. To begin: {Command}");
        }

        var nodes = (await api.AskAll(stop)).Select(reply => reply.State?.Own).OfType<ClusterNode>().ToList();
        foreach (var name in folder.Description.Nodes.Keys)
        {
            CheckDelivery(name, nodes.Find(node => node.Name == name));
        }

        // Empty the file instead of deleting it, because a delivery overwrites installed files but does not delete them.
        AtomicFile.Write(PreviousFile, "");
        folder.Description.AcceptsPreviousSecret = false;
        folder.Save();
        Console.WriteLine("The nodes' folders no longer accept the old secret. Update your private copy of this folder.");
        Console.WriteLine(ClusterFolder.DeliveryAdvice);
    }

    private bool HasNewSecret() => FolderContent.ReadText(SecretFile) != FolderContent.ReadText(PreviousFile);

    private void CheckDelivery(string name, ClusterNode? node)
    {
        if (node is null)
        {
            throw new UserErrorException(
                $"{name} gives no status, so it may lack the new secret. Nothing was changed. Start or remove it; see 'cluster status'.");
        }

        var expected = new FolderContent("", SettingsOf(name), folder.PathOf)
            .ToStatus(new Dictionary<string, KeyOptions>(), new HashSet<string>());
        if (node.Folder is null)
        {
            ProgressBar.Say($"Warning: {name} does not report which secret it has. If it lacks the new one, the others will refuse it.");
        }
        else if (node.Folder.Secret != expected?.Secret)
        {
            throw new UserErrorException(
                $"{name} does not have the new secret yet. Nothing was changed. Run 'restreplicas cluster deploy' first.");
        }
    }

    private void RefuseOwnSettings()
    {
        foreach (var name in folder.Description.Nodes.Keys)
        {
            if (SettingsOf(name).Cluster is not
                { SecretFile: FileNames.Secret, PreviousSecretFile: null or FileNames.PreviousSecret, PreviousSecret: null or "" })
            {
                throw new UserErrorException(
                    $"{FileNames.Description} has your own settings for the secret of {name}. Nothing was changed. "
                    + "Remove them, or replace the secret by hand (docs/operate/manual-setup.md).");
            }
        }
    }

    private Settings SettingsOf(string name) => NodeFolder.ParseSettings(folder.Description.SettingsOf(name), FileNames.Description);
}
