using System.CommandLine;
using RestReplicas.CommandLine.Keys;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Administration;

/// <summary>The command <c>key revoke</c> for a cluster: in its folder, or with <c>--nodes</c>.</summary>
internal sealed class RevokeCommand(ParseResult parsed, KeyRevocation revocation)
{
    /// <summary>The number of a name's recorded keys that are sent again, in case that the cluster lacks them.</summary>
    private const int MaxRepeated = 100;

    private static readonly Option<Uri[]> Nodes = CommandOption.Nodes("The public URL of a node, or several with commas");

    public bool HasCluster => GivenUrls.Length > 0 || (revocation.KeysFile is null && ClusterFolder.Current is not null);

    private Uri[] GivenUrls => parsed.GetValue(Nodes) ?? [];

    public static void AddOptions(Command command)
    {
        command.Add(Nodes);
        ClusterCredentials.AddOptions(command);
    }

    public async Task Run()
    {
        using var editor = OpenKeys();
        await (editor is null ? RevokeByName() : RevokeAndRecord(editor));
    }

    private KeysEditor? OpenKeys()
    {
        if (revocation.KeysFile is { } file)
        {
            return File.Exists(file) ? new KeysEditor(file) : throw new UserErrorException($"There is no file '{file}'.");
        }

        return ClusterTarget.FolderOf(GivenUrls) is { } folder ? new FolderKeysEditor(folder) : null;
    }

    private async Task RevokeByName()
    {
        var outcome = await Send(file: null);
        if (outcome.Obstacle is { } obstacle)
        {
            throw new UserErrorException($"The revocation is not confirmed: {obstacle}");
        }

        Console.WriteLine("No file was changed. To remove the entry, run this again in the cluster's folder, or with --file.");
        ReportCommitted(outcome);
    }

    /// <summary>
    /// Changes the files first: their checks must precede the irreversible revocation, and their record survives an interruption.
    /// </summary>
    private async Task RevokeAndRecord(KeysEditor editor)
    {
        var removed = revocation.RemoveFrom(editor, FindOwnKey());
        var recorded = editor.Revoked.Keys.Where(key => key.Name == revocation.Name).Select(key => key.Hash);
        var hashes = recorded.TakeLast(MaxRepeated).Union(removed ?? []).ToList();
        if (revocation.IsPrevious && removed is null && hashes is [])
        {
            throw new UserErrorException(revocation.DescribeMissing(editor));
        }

        var present = editor.Read().GetValueOrDefault(revocation.Name)?.Hashes().First();
        var outcome = await Send(new KeysInFile(removed ?? [], hashes, present));
        if (outcome.Obstacle is { } obstacle)
        {
            throw new UserErrorException(ExplainObstacle(editor, obstacle, isRemoved: removed is not null));
        }

        if (editor.Revoked.Add(revocation.Name, outcome.Hashes))
        {
            editor.Save();
        }
        else if (removed is null && outcome is { IsNew: false, Unconfirmed: [], WithOtherKeys: [] })
        {
            Console.WriteLine($"The {revocation.Subject} of '{revocation.Name}' is revoked on all nodes already. Nothing was changed.");
            return;
        }

        ReportCommitted(outcome);
    }

    private string ExplainObstacle(KeysEditor editor, string obstacle, bool isRemoved)
    {
        if (!isRemoved)
        {
            return $"{revocation.DescribeMissing(editor)}\nThe cluster has confirmed no revocation: {obstacle}";
        }

        return $"""
            The {revocation.Subject} is removed here, but the revocation is NOT in force yet. All nodes may still accept the key.
            {obstacle}
            Run this command again when that is solved, before the name gets another key. Until then, use the files:
            {editor.DeliveryAdvice}
            """;
    }

    /// <exception cref="UserErrorException">A node may still accept a key of the name.</exception>
    private void ReportCommitted(RevocationOutcome outcome)
    {
        var revoked = $"The {revocation.Subject} of '{revocation.Name}' is revoked";
        var message = outcome.Unconfirmed is []
            ? $"{revoked} on all nodes."
            : $"{revoked}, but these nodes may still accept it: {string.Join(", ", outcome.Unconfirmed)}. "
                + "Each refuses the key when it has caught up with the leader. Stop a node that clients reach, but the leader does not.";
        if (outcome.WithOtherKeys is [_, ..] nodes)
        {
            message += $"\nBut another {revocation.Subject} of '{revocation.Name}', from other files, stays valid on: "
                + $"{string.Join(", ", nodes)}. If you mean that key too, run this command with the newest files.";
        }

        if (outcome is not { Unconfirmed: [], WithOtherKeys: [] })
        {
            throw new UserErrorException(message);
        }

        Console.WriteLine(message);
    }

    /// <summary>Returns the hash of the command's own key; null if there is none, or if the folder guards that key itself.</summary>
    private string? FindOwnKey()
    {
        var folder = revocation.KeysFile is null ? ClusterTarget.FolderOf(GivenUrls) : null;
        var key = (folder is null ? ClusterTarget.Of(parsed, Nodes).Credentials : ClusterCredentials.Of(parsed)).Key;
        return key is null ? null : KeyEntries.HashOf(key);
    }

    private async Task<RevocationOutcome> Send(KeysInFile? file)
    {
        try
        {
            using var api = ClusterTarget.Of(parsed, Nodes).OpenApi();
            return await new RevocationSender(api, revocation, file, CancellationToken.None).Send();
        }
        catch (UserErrorException e)
        {
            return new RevocationOutcome { Obstacle = e.Message };
        }
    }
}
