using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Deployment;

/// <summary>The sessions on a cluster's machines. Each holds its machine's lock until the deployment ends.</summary>
internal sealed class Machines(DeploymentSetup setup) : IDisposable
{
    /// <summary>Stands for the node's folder in a session's error, because the user knows that folder by another path.</summary>
    public const string FolderPlaceholder = "<node>";

    private const int UploadPart = 256 << 10;

    private readonly Dictionary<string, IMachineConnection> _connections = [];
    private string? _password;

    /// <summary>The replies to <see cref="SessionAction.Compare"/>, by node.</summary>
    public Dictionary<string, SessionReply> Reached { get; } = [];

    /// <summary>The reason for each node whose machine was not reached.</summary>
    public Dictionary<string, string> Missing { get; } = [];

    /// <summary>Connects in the order of the names, so that one of two concurrent deployments gets all locks.</summary>
    public async Task Connect(CancellationToken stop)
    {
        var (folder, program, _) = setup;
        DeploymentChecks.CheckDestinations(folder.Description);
        var record = JsonSerializer.SerializeToUtf8Bytes(DeploymentRecord.Of(folder));
        foreach (var (name, node) in folder.Description.Nodes.OrderBy(node => node.Key, StringComparer.Ordinal))
        {
            ProgressBar.Say($"Connecting to {name} at {node.SshDestination}.");
            _connections[name] = setup.Connect(name);
            if (await Open(name, program, stop))
            {
                Reached[name] = await Ask(name, new SessionRequest(SessionAction.Compare, ReadFiles(folder.Node(name), record)), stop);
            }
            else
            {
                Missing[name] = _connections[name].LastLine;
            }
        }

        if (Reached.Count == 0 && _connections.Values.FirstOrDefault(connection => !connection.HasFailed) is { } opened)
        {
            throw new UserErrorException($"ssh works, but the program has started on no machine. Nothing was changed. {AdviceFor(opened)}");
        }

        if (Reached.Count == 0)
        {
            throw new UserErrorException(
                $"No machine was reached. Nothing was changed. Make 'ssh {folder.Description.Nodes.Values.First().SshDestination}' work, "
                + $"or give each node in {FileNames.Description} its address for SSH: \"Ssh\": \"admin@203.0.113.7\".");
        }
    }

    /// <exception cref="UserErrorException">The request has failed, or the connection is lost.</exception>
    public async Task<SessionReply> Ask(string name, SessionRequest request, CancellationToken stop)
    {
        var connection = _connections[name];
        await connection.SendLine(JsonSerializer.Serialize(request), stop);
        if (await connection.Receive(stop) is not ("reply", var json))
        {
            throw new UserErrorException($"The connection to {name} has ended.");
        }

        var reply = JsonSerializer.Deserialize<SessionReply>(json)!;
        return reply.Error is { } error
            ? throw new UserErrorException($"On {name}, 'service install' says: {error.Replace(FolderPlaceholder, name)}")
            : reply;
    }

    public void Dispose() => Parallel.ForEach(_connections.Values, connection => connection.Dispose());

    private static string AdviceFor(IMachineConnection connection) => connection.LastLine switch
    {
        var line when line.Contains(" tty", StringComparison.Ordinal) =>
            "sudo demands a terminal there. With visudo, add 'Defaults:USER !requiretty' for your user, or connect as root.",
        var line when line.Contains("noexec", StringComparison.Ordinal) =>
            "Programs cannot run in /var/cache there, and the service needs that, too. Remove noexec from its file system in /etc/fstab, "
            + "and remount it.",
        _ => "The machine needs Linux, root or sudo, and free space in /var/cache. The program must be of a release that has "
            + "'cluster deploy'.",
    };

    private static Dictionary<string, byte[]> ReadFiles(NodeFolder node, byte[] record)
    {
        var files = ClusterFolder.ListFiles(node.Root).ToDictionary(file => file.Name, file => PortableFile.Read(file.FullName));
        files[FileNames.Deployed] = record;
        if (node.Permits.IsFirstStart)
        {
            files[$"{FileNames.Data}/{Path.GetFileName(node.Permits.FirstStart)}"] = File.ReadAllBytes(node.Permits.FirstStart);
        }

        return files;
    }

    private static Task Upload(string name, IMachineConnection connection, ReadOnlyMemory<byte> program, CancellationToken stop)
    {
        var sent = 0;
        return ProgressBar.Show($"The program for {name}", () => program.Length, () => sent, Send());

        async Task Send()
        {
            for (; sent < program.Length; sent += UploadPart)
            {
                await connection.Send(program.Slice(sent, Math.Min(UploadPart, program.Length - sent)), stop);
            }
        }
    }

    /// <summary>Answers <c>sudo</c> and <c>session.sh</c> until the program runs. Returns false if it does not.</summary>
    private async Task<bool> Open(string name, ProgramFile program, CancellationToken stop)
    {
        var connection = _connections[name];
        var untriedPassword = _password;
        while (await connection.Receive(stop) is var (kind, text))
        {
            switch (kind)
            {
                case "password":
                    _password = untriedPassword ?? await setup.AskPassword(name);
                    untriedPassword = null;
                    await connection.SendLine(_password, stop);
                    break;
                case "busy":
                    throw new UserErrorException(
                        $"Another deployment is running on {name}. Nothing was changed. Run this again when it has ended. "
                        + "If it has lost its connection, delete /run/restreplicas-deploy.lock on the machines.");
                case "send":
                    program.CheckProcessor(name, text);
                    await Upload(name, connection, program.Content, stop);
                    break;
                case "ready":
                    return true;
            }
        }

        if (!connection.HasFailed)
        {
            ProgressBar.Say($"The program did not start on {name}, which counts as not reached. {AdviceFor(connection)}");
        }

        return false;
    }
}
