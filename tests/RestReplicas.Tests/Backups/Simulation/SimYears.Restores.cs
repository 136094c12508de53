using RestReplicas.Backups;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Tests.Backups.Simulation;

// The steps in which disks are lost or put back, and the operator runs recover.
internal sealed partial class SimYears
{
    /// <summary>The disks of machines that were switched off, and the hoster's snapshots.</summary>
    private readonly List<SimDisk> _disks = [];

    private Task LoseAndRestore()
    {
        if (_used.Runs)
        {
            _used.Write(_random.Next(2));
        }

        _used.Kill();
        return Replace(at: null);
    }

    /// <summary>Also a second attempt, with a time that the first one left out.</summary>
    private async Task RestoreEarlierState()
    {
        await _used.Stop();
        await Replace(Location.Now - TimeSpan.FromMinutes(_random.Next(Pick([20, 3000]))));
    }

    private async Task Replace(DateTime? at)
    {
        Location.IsUnreachable = false;
        BeginRecover();
        var restore = await _checks.Restores.FromLocation(at is { } time ? RestoreTarget.Before(time) : RestoreTarget.Newest);
        if (restore.Cluster is null || (at is null && restore.Cluster != _used))
        {
            restore = await _checks.Restores.FromLocation(RestoreTarget.Newest, _used);
        }

        await Continue(restore, $"the location, --at {at:MM-dd HH:mm:ss}");
    }

    private Task KeepDisk()
    {
        _disks.Add(_used.CopyDisk());
        return Tell($"a disk of {_used} is kept, until {_used.Count}");
    }

    /// <summary>Tries the wrong machine's disk, and starts nothing.</summary>
    private async Task TryOldDisk()
    {
        await _checks.Restores.FromEmptyDisk();
        if (_disks.Count > 0 && Pick(_disks) is var disk)
        {
            await Tell($"a disk of {disk.Cluster} is tried, until {disk.History.Count}");
            await _checks.RecoverDisk(disk);
            await _checks.RecoverDisk(disk, disk.Cluster);
        }
    }

    private Task LoseMajority()
    {
        _used.Write(_used.Runs ? _random.Next(2) : 0);
        _used.Kill();
        return RecoverOwnDisk();
    }

    private async Task FollowForkWarning()
    {
        if (_used.Nodes.Exists(node => node.Warnings.ContainsKey(Topics.Fork)))
        {
            await _used.Stop();
            await RecoverOwnDisk();
        }
    }

    private async Task RecoverOwnDisk()
    {
        Location.IsUnreachable = false;
        BeginRecover();
        var restore = await _checks.RecoverDisk(_used.CopyDisk());
        await Continue(restore.Cluster is null ? await _checks.RecoverDisk(_used.CopyDisk(), _used) : restore, "its disk");
    }

    private async Task RestoreFile()
    {
        if (!Location.IsUnreachable && Location.Backups.ToList() is [_, ..] backups && Pick(backups) is var file)
        {
            await _used.Stop();
            BeginRecover();
            await Continue(await _checks.Restores.FromFile(file), file.Name);
        }
    }

    private async Task TryPosition()
    {
        if (!Location.IsUnreachable)
        {
            var position = Pick<Entry>(_used.History).Position;
            await Tell($"--at {position} is tried");
            await _checks.Restores.FromLocation(RestoreTarget.Before(position));
        }
    }

    private async Task InterruptRecover()
    {
        if (!Location.IsUnreachable)
        {
            await Tell("recover is interrupted");
            await _checks.Restores.Interrupt(requests: _random.Next(1, 8), isKilled: _random.Next(2) == 0);
        }
    }

    private Task RollBack()
    {
        var snapshot = _disks.FindLast(disk => disk.Cluster == _used && !(disk.Copied <= _used.RolledBack));
        if (snapshot is null)
        {
            return KeepDisk();
        }

        _checks.DisksWerePutBack(_used, snapshot);
        _used.RollBack(snapshot, keepsTerm: _random.Next(2) == 0);
        _used.Write(Pick([0, 3, 30]));
        return Tell($"{_used} is put back to {snapshot.History.Count}, and writes to {_used.Count}");
    }

    private void BeginRecover()
    {
        Location.Now += TimeSpan.FromMinutes(1);
        _site.Operator.Force = _random.Next(2) == 0;
        _site.Operator.Ahead = _accidents.HasFlag(Accidents.WrongClockOfRecover) ? TimeSpan.FromHours(Pick([-30, -2, 2, 30])) : default;
    }

    /// <summary>Starts the restored cluster, or after a refusal the one that was in use.</summary>
    private Task Continue(SimRestore restore, string source)
    {
        if (restore.Cluster is null)
        {
            _used.Start();
        }
        else
        {
            _used = _site.Start(restore, Nodes(), _used.IsEarlierRelease);
            _checks.Use(_used);
        }

        _site.Operator.Force = false;
        _site.Operator.Ahead = default;
        return Tell($"recover from {source} exits with {restore.ExitCode}: {restore.Cluster} until {restore.History.Count}; {_used} runs");
    }
}
