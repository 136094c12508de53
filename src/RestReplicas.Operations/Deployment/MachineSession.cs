using System.Threading.Channels;
using RestReplicas.Configuration;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;
using RestReplicas.Operations.Systemd;

namespace RestReplicas.Operations.Deployment;

/// <summary>The machine's side of a deployment. It answers each line of its input, in the private folder of <c>session.sh</c>.</summary>
internal sealed class MachineSession(CancellationToken stop)
{
    public const string Argument = "--deploy-session";

    private readonly NodeFolder _source = new("node");

    /// <summary>The revision is not checked again, because <see cref="DeploymentChecks"/> has done that for all machines.</summary>
    private ServiceInstaller Installer => new(_source, isForced: false, replaces: true, stop) { IsDeployment = true };

    public static async Task<int> Run()
    {
        using var disconnected = new CancellationTokenSource();
        var requests = Channel.CreateUnbounded<string>();
        var reading = Task.Run(() =>
        {
            while (Console.ReadLine() is { } line)
            {
                requests.Writer.TryWrite(line);
            }

            requests.Writer.Complete();
            disconnected.Cancel();
        });

        var session = new MachineSession(disconnected.Token);
        Console.WriteLine($"{SshConnection.Marker}ready");
        await foreach (var line in requests.Reader.ReadAllAsync())
        {
            Console.WriteLine($"{SshConnection.Marker}reply {JsonSerializer.Serialize(await session.Answer(line))}");
        }

        await reading;
        return 0;
    }

    private async Task<SessionReply> Answer(string line)
    {
        try
        {
            var request = JsonSerializer.Deserialize<SessionRequest>(line)!;
            switch (request.Action)
            {
                case SessionAction.Compare:
                    Store(request.Files!);
                    var difference = Compare();
                    return await ReadStatus() with { Difference = difference };
                case SessionAction.Install:
                    await Installer.Run();
                    break;
                case SessionAction.InstallKeys:
                    await Installer.InstallKeys();
                    break;
            }

            return await ReadStatus();
        }
        catch (Exception e) when (e is UserErrorException or StartupException or IOException or UnauthorizedAccessException
            or JsonException or OperationCanceledException)
        {
            return new SessionReply { Error = e.Message.Replace(_source.Root, Machines.FolderPlaceholder, StringComparison.Ordinal) };
        }
    }

    private void Store(Dictionary<string, byte[]> files)
    {
        Directory.CreateDirectory(_source.PathOf(FileNames.Data));
        foreach (var (name, content) in files)
        {
            AtomicFile.Write(_source.PathOf(name), content);
        }
    }

    private NodeDifference Compare()
    {
        var installer = Installer;
        var installed = SystemdService.Folder;
        var delivery = new FolderDelivery(_source, installed);
        installer.Check();

        var keys = new KeyChanges(delivery, SystemdService.DataDirectory);
        var files = delivery.FindChangedFiles();
        return new NodeDifference
        {
            Version = ProductVersion.Version,
            ReplacedVersion = ProgramInstaller.ReadOtherVersion(),
            IsInstalled = installed.Exists,
            IsRunning = installer.IsRunning,
            Starts = installer.NeedsStart,
            Revision = _source.Revision,
            InstalledRevision = installed.Revision,
            Record = DeploymentRecord.Read(installed),
            HasSameRecord = !delivery.IsChanged(FileNames.Deployed),
            LacksBackupDirectory = installed.Exists && BackupDirectory.Of(_source.Settings)?.NeedsPreparing() == true,
            ChangedFiles = files,
            ChangedSettings = installed.Exists ? _source.FindChangedSettings(installed) : [],
            KeyChanges = files.Contains(FileNames.Keys) || files.Contains(FileNames.Settings) ? [.. keys.Describe()] : [],
            LostKeys = [.. keys.FindLost()],
        };
    }

    private async Task<SessionReply> ReadStatus()
    {
        if (!SystemdService.Folder.Exists || !SystemdService.IsRunning)
        {
            return new SessionReply();
        }

        using var api = SystemdService.OpenApi();
        if ((await api.AskAll(stop))[0].State is not { } state)
        {
            return new SessionReply();
        }

        return new SessionReply
        {
            IsReady = state.Own.IsReady,
            AwaitsVote = state.Own.AwaitsVote == true,
            Leader = state.Leader,
            Level = state.Cluster is null ? null : state.Level,
            HasNextLevel = state.NextLevel is not null,
            Status = state,
        };
    }
}
