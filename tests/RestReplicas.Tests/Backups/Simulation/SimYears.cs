using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Planning;
using RestReplicas.Tests.Backups.Locations;

namespace RestReplicas.Tests.Backups.Simulation;

/// <summary>A random life of one location. <see cref="SimChecks"/> runs after every step.</summary>
internal sealed partial class SimYears
{
    private readonly Random _random;
    private readonly Accidents _accidents;
    private readonly SimSite _site;
    private readonly SimChecks _checks;
    private readonly List<string> _story = [];
    private readonly (int Weight, Accidents Needs, Func<Task> Step)[] _steps;
    private SimCluster _used;

    public SimYears(int seed)
    {
        _random = new(seed);
        _accidents = (Accidents)(_random.Next(256) & (seed % 3 == 0 ? 255 : _random.Next(256) | _random.Next(256)));
        _site = new(seed, isUnsorted: seed % 4 == 0) { Options = new() { To = "location", Keep = Pick([1, 2, 3, 14]) } };
        _used = _site.Create(Nodes(), _random.Next(2) == 0 ? _site.NewKey() : null, _accidents.HasFlag(Accidents.EarlierRelease));
        _checks = new(_site, _accidents, _random);
        _checks.Use(_used);
        _steps =
        [
            (30, Accidents.None, Write),
            (30, Accidents.None, Wait),
            (4, Accidents.None, StopOrStart),
            (4, Accidents.None, FailOver),
            (3, Accidents.None, LoseAndRestore),
            (3, Accidents.None, RestoreEarlierState),
            (4, Accidents.None, KeepDisk),
            (4, Accidents.None, TryOldDisk),
            (2, Accidents.None, LoseMajority),
            (2, Accidents.None, RestoreFile),
            (2, Accidents.None, TryPosition),
            (1, Accidents.None, InterruptRecover),
            (6, Accidents.RolledBackDisks, RollBack),
            (2, Accidents.RolledBackDisks, FollowForkWarning),
            (1, Accidents.None, ChangeKeep),
            (2, Accidents.None, RemoveLeftovers),
            (3, Accidents.Copies, Copy),
            (1, Accidents.Copies, CreateAgain),
            (3, Accidents.Copies, EndCopy),
            (3, Accidents.WrongClocks, SetClocks),
            (4, Accidents.LostFiles, DestroyFiles),
            (4, Accidents.Outages, Outage),
            (4, Accidents.ChangedKeys, ChangeKey),
            (1, Accidents.EarlierRelease, Upgrade),
        ];
    }

    private SimLocation Location => _site.Location;

    private List<SimCluster> Running => _site.Clusters.FindAll(cluster => cluster.Runs);

    public string Story => $"{_accidents}; Keep {_site.Options.Keep}\n{string.Join('\n', _story.TakeLast(40))}\n"
        + string.Join('\n', Location.Files.Keys.Order(StringComparer.Ordinal).Take(150));

    public async Task Run(int weeks)
    {
        var steps = _steps.Where(step => _accidents.HasFlag(step.Needs))
            .SelectMany(step => Enumerable.Repeat(step.Step, step.Weight))
            .ToArray();
        await _site.Settle();
        for (var end = Location.Now.AddDays(7 * weeks); Location.Now < end;)
        {
            await Pick(steps)();
            await _site.Settle();
            await _checks.CheckAll();
        }
    }

    private T Pick<T>(IReadOnlyList<T> values) => values[_random.Next(values.Count)];

    private int Nodes() => _random.Next(4) == 0 ? 3 : 1;

    private Task Tell(string what)
    {
        _story.Add($"{Location.Now:MM-dd HH:mm:ss} {what}");
        return Task.CompletedTask;
    }

    private Task Write()
    {
        var writers = Running.FindAll(_ => _random.Next(4) > 0);
        foreach (var cluster in writers)
        {
            cluster.Write(Pick([1, 1, 3, 30]));
            if (cluster.Count % 4 == 0)
            {
                cluster.ToggleConstraint();
            }

            var kept = cluster.Nodes.Min(node => node.KeepsLogAfter);
            cluster.Trimmed = Math.Max(cluster.Trimmed, Math.Max(Math.Min(kept, cluster.Count - 10), cluster.Count - 40));
        }

        return Tell($"writes: {string.Join(", ", writers.Select(cluster => $"{cluster} to {cluster.Count}"))}");
    }

    private async Task Wait()
    {
        var hours = _random.Next(25) == 0 ? 400 : Pick([1, 5, 24, 24, 24, 24, 72, 72]);
        await Tell($"{hours} hours pass");
        for (; hours > 0; hours -= 24)
        {
            await _site.Pass(TimeSpan.FromHours(Math.Min(hours, 24)));
        }
    }

    private async Task StopOrStart()
    {
        await Tell($"{_used} {(_used.Runs ? "stops" : "starts")}");
        if (_used.Runs)
        {
            _used.Write();
            await _used.Stop();
            await _checks.CheckCleanStop(_used);
        }

        if (!_used.Runs && _random.Next(4) > 0)
        {
            _used.Start();
        }
    }

    private Task FailOver()
    {
        Running.ForEach(cluster => cluster.Elect(_random.Next(cluster.Nodes.Count)));
        return Tell("leaders change");
    }

    private async Task Copy()
    {
        if (!Location.IsUnreachable && Running.Count < 3 && await _site.Recover(line: _used) is { Cluster: not null } restore)
        {
            var copy = _site.Start(restore, isEarlierRelease: _used.IsEarlierRelease);
            await Tell($"{copy} is a copy of {_used} until {restore.History.Count}");
        }
    }

    private Task EndCopy()
    {
        var copy = Running.Find(cluster => cluster != _used);
        copy?.Kill();
        return Tell($"the copy {copy} ends");
    }

    /// <summary>Also the move to a new cluster after clocks were wrong.</summary>
    private Task CreateAgain()
    {
        _used.Kill();
        _used = _site.Create(Nodes(), _used.Keys[0], _used.IsEarlierRelease);
        _used.Write(3);
        _checks.Use(_used);
        return Tell($"{_used} is created");
    }

    private Task SetClocks()
    {
        var cluster = Running is { Count: > 0 } running ? Pick(running) : _used;
        cluster.Ahead = cluster.Ahead != TimeSpan.Zero ? TimeSpan.Zero : TimeSpan.FromHours(Pick([-500, -30, 1, 30, 100, 9000]));
        return Tell($"the clocks of {cluster} are {cluster.Ahead} ahead");
    }

    private Task DestroyFiles()
    {
        var recent = Location.Files.Values.OrderByDescending(file => file.Stored).Take(8).ToList();
        var isDamage = _random.Next(3) == 0;
        var files = _random.Next(5) == 0 ? [.. Location.Logs] : recent.FindAll(_ => _random.Next(5) == 0);
        foreach (var file in files)
        {
            file.IsDamaged = true;
            if (!isDamage)
            {
                Location.Files.Remove(file.Name);
            }
        }

        _checks.FilesWereDestroyed();
        return Tell($"{(isDamage ? "damaged" : "lost")}: {string.Join(", ", files.Take(8).Select(file => file.Name))}");
    }

    private Task Outage()
    {
        var isOver = Location.IsUnreachable || Location.Capacity < int.MaxValue;
        Location.IsUnreachable = !isOver && _random.Next(2) == 0;
        Location.Capacity = isOver || Location.IsUnreachable ? int.MaxValue : Location.Backups.Count() + _random.Next(2);
        return Tell($"away: {Location.IsUnreachable}; room for {Location.Capacity} backups");
    }

    /// <summary>One node after the other gets the key.</summary>
    private async Task ChangeKey()
    {
        var key = _random.Next(6) switch
        {
            0 => BackupKey.None,
            1 when _site.Keys.Count > 0 => Pick(_site.Keys),
            _ => _site.NewKey(),
        };
        await Tell($"{_used} gets the key {key}");
        for (var node = 0; node < _used.Keys.Length; node++)
        {
            _used.Keys[node] = key;
            _used.Write(_used.Runs ? 1 : 0);
            await _site.Settle(rounds: 1);
        }

        await _site.Settle(rounds: 3);
        await _checks.CheckNewKey(_used);
    }

    private Task ChangeKeep()
    {
        _used.Options = _used.Options with { Keep = Pick([1, 2, 3, 20]) };
        _used.Start();
        return Tell($"{_used} restarts with Keep {_used.Options.Keep}");
    }

    /// <summary>Does what the warning about an inactive cluster advises.</summary>
    private Task RemoveLeftovers()
    {
        var warning = _used.Nodes.FirstOrDefault()?.Warnings.Values
            .FirstOrDefault(text => text.Contains("written nothing", StringComparison.Ordinal));
        var paths = warning?.Split("rm -rf ")[1].Split(' ') ?? [];
        foreach (var name in Location.Files.Keys.Where(name => paths.Any(path => name.StartsWith(path, StringComparison.Ordinal))).ToList())
        {
            Location.Files.Remove(name);
            _checks.FilesWereDestroyed();
        }

        return Tell($"removed: {string.Join(' ', paths)}");
    }

    private Task Upgrade()
    {
        _used.IsEarlierRelease = false;
        _used.Start();
        return Tell($"{_used} is upgraded");
    }
}
