using RestReplicas.Api.Cluster;
using RestReplicas.Backups;
using RestReplicas.CommandLine.Keys;
using RestReplicas.Configuration;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Systemd;

/// <summary>Installs or updates this machine's node. Each step can be repeated, so a second run completes an interrupted one.</summary>
/// <param name="isForced">Whether the node restarts even if that costs the majority.</param>
/// <param name="replaces">Whether the folder is installed whatever its revision is.</param>
internal sealed class ServiceInstaller(NodeFolder source, bool isForced, bool replaces, CancellationToken stop)
{
    private const string User = SystemdService.Name;

    /// <summary>The file that identifies the program and the settings with which the service was last started here.</summary>
    private const string StampFile = $"{SystemdService.SettingsDirectory}/.started";

    /// <summary>How long to wait for a majority. A replaced disk gets its vote after 30 seconds.</summary>
    private static readonly TimeSpan MajorityLimit = TimeSpan.FromSeconds(40);

    /// <summary>The time in which a node reads changed keys and certificates.</summary>
    private static readonly TimeSpan ReloadTime = TimeSpan.FromSeconds(1.5);

    private readonly ProgramInstaller _program = new();
    private readonly NodeFolder _installed = SystemdService.Folder;
    private readonly FolderDelivery _delivery = new(source, SystemdService.Folder);
    private readonly LeaderlessWatch _leaderless = new(TimeProvider.System);

    /// <summary>The node's view before its restart; null if it gave none.</summary>
    private ClusterBody? _before;

    private string Stamp => $"{_program.Fingerprint} {KeyEntries.HashOf(File.ReadAllText(source.SettingsFile).ReplaceLineEndings("\n"))}\n";

    /// <summary>Whether <c>cluster deploy</c> installs. It has no --force, and checks itself that all nodes become ready.</summary>
    public bool IsDeployment { get; init; }

    public bool IsRunning => _installed.Exists && SystemdService.IsRunning;

    /// <summary>False if the node runs with this program and these settings.</summary>
    public bool NeedsStart => !IsRunning || !File.Exists(StampFile) || File.ReadAllText(StampFile) != Stamp || WasChangedByHand;

    /// <summary>
    /// Whether the installed files differ. The node may have been restarted after a manual change, which the stamp does not show.
    /// </summary>
    private bool WasChangedByHand => _delivery.IsChanged(FileNames.Settings) || _program.DiffersFromInstalledFile();

    /// <summary>Makes the checks of <see cref="Run"/> that change nothing. Access to files is checked only if the user exists.</summary>
    public void Check()
    {
        InstallChecks.CheckMachine();
        InstallChecks.CheckFolder(_delivery);
        InstallChecks.CheckFiles(_delivery, isForced: !_installed.Exists);
        InstallChecks.CheckMonitorKey(source, new KeyChanges(_delivery, SystemdService.DataDirectory));
    }

    public async Task InstallKeys()
    {
        using var folderLock = FolderLock.Acquire(_installed.Root);
        _delivery.CopyKeys(ShareWithService);
        await Task.Delay(ReloadTime, stop);
    }

    public async Task Run()
    {
        InstallChecks.CheckMachine();
        InstallChecks.CheckFolder(_delivery);
        ProgramInstaller.Validate();
        SystemdService.CreateUser();
        SystemCommand.Run("install", "-d", "-g", User, "-m", "750", _installed.Root);
        using var folderLock = FolderLock.Acquire(_installed.Root);

        var keys = new KeyChanges(_delivery, SystemdService.DataDirectory);
        foreach (var sentence in keys.Describe())
        {
            Console.WriteLine(sentence);
        }

        InstallChecks.CheckRevision(_delivery, replaces);
        InstallChecks.CheckLostKeys(keys, replaces);
        InstallChecks.CheckFiles(_delivery, isForced);
        InstallChecks.CheckMonitorKey(source, keys);

        var keepsRunning = !NeedsStart;
        if (keepsRunning)
        {
            Console.WriteLine("The program and the settings are unchanged. The node takes its keys and certificates without a restart.");
            _delivery.Copy(ShareWithService);
            BackupDirectory.Of(source.Settings)?.PrepareAgain();
            await Task.Delay(ReloadTime, stop);
        }
        else
        {
            if (IsRunning)
            {
                await WaitUntilDispensable(keys.HasRevokedMonitorKey(_installed) ? source : _installed);
            }

            InstallAndStart();
        }

        SystemdService.Control("enable");
        var waiter = new ReadinessWaiter(_before, IsDeployment, stop);
        await (IsDeployment switch
        {
            true when keepsRunning => waiter.WaitUnlessLeaderless(),
            true when _leaderless.HasLasted => waiter.WaitForStart(),
            _ => waiter.Wait(),
        });
    }

    private static void ShareWithService(string file)
    {
        SystemCommand.Run("chgrp", User, file);
        SystemCommand.Run("chmod", "640", file);
    }

    private async Task WaitUntilDispensable(NodeFolder credentials)
    {
        using var api = SystemdService.OpenApi(credentials);
        if (await Waiting.Until(Check, MajorityLimit, stop) is { } obstacle)
        {
            var anyway = IsDeployment
                ? "To restart the node anyway, first run 'sudo systemctl stop restreplicas' on its machine. Writes pause meanwhile."
                : "--force restarts the node anyway, and writes pause meanwhile.";
            throw new UserErrorException($"{obstacle}\nNothing was changed. Run this again when the other voters are ready. {anyway}");
        }

        async Task<string?> Check()
        {
            var reply = (await api.AskAll(stop))[0];
            _before = reply.State;
            InstallChecks.CheckLevel(_before);
            _leaderless.Record(reply.State);
            var check = _leaderless.HasLasted
                ? new RestartCheck(Note: $"{LeaderlessWatch.Finding} So the node restarts now.")
                : RestartCheck.Of(reply, _installed.Settings.Cluster.Voters.Count);
            if (check.Note is { } note)
            {
                Console.WriteLine(note);
            }

            return isForced || check.Obstacle is null ? null : check.Obstacle + reply.State?.DescribeWarnings();
        }
    }

    private void InstallAndStart()
    {
        var replaced = _before?.Own.Version is { } version && version != ProductVersion.Version ? $" in place of {version}" : "";
        Console.WriteLine(
            $"Installing {source.Settings.Node.Name} with release {ProductVersion.Version}{replaced}: "
            + $"settings in {_installed.Root}, data in {SystemdService.DataDirectory}.");
        File.Delete(StampFile);

        // Stop the node right after the majority check, so that the check on another machine sees the node as down.
        if (SystemdService.HasUnit)
        {
            SystemdService.Control("stop");
        }

        try
        {
            InstallFiles();
        }
        finally
        {
            if (_installed.Exists)
            {
                SystemdService.Control("start");
            }
        }

        AtomicFile.Write(StampFile, Stamp);
    }

    private void InstallFiles()
    {
        var backups = BackupDirectory.Of(source.Settings);
        if (backups is not null && _installed.Exists && SystemdService.IsInstalledWith(backups))
        {
            backups.PrepareAgain();
        }
        else
        {
            backups?.Prepare();
        }

        PrepareData();
        SystemdService.WriteUnit(source.Settings, backups);
        _program.Install();
        _delivery.Copy(ShareWithService);
        _program.RemoveOthers();
    }

    private void PrepareData()
    {
        SystemdService.CreateOwnDirectory(SystemdService.DataDirectory);
        if (!_installed.Exists)
        {
            if (source.Permits.IsFirstStart)
            {
                AtomicFile.Copy(source.Permits.FirstStart, new BootstrapPermits(SystemdService.DataDirectory).FirstStart);
            }

            SystemCommand.Run("chown", "-R", $"{User}:", $"{SystemdService.DataDirectory}/");
        }

        source.Permits.Revoke();
    }
}
