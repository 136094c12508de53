using RestReplicas.Protocol.Tests.Simulation;
using RestReplicas.Protocol.Tests.Simulation.Checks;

namespace RestReplicas.Protocol.Tests.Scenarios;

/// <summary>
/// Replicas, their disks, the network and Redis, at the command of a scenario. Nothing here is left to chance: messages
/// arrive at once and in order unless the scenario cuts, freezes or stops somebody.
/// </summary>
internal sealed partial class ScenarioCluster
{
    private static readonly TimeSpan TickEvery = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan SendLimit = TimeSpan.FromMilliseconds(400);

    private static readonly NodeName RedisServer = new("redis");

    private readonly Schedule _clock = new();
    private readonly SimRandom _random = new(1);
    private readonly Observer _observer;
    private readonly SimRedis _redis;
    private readonly List<ScenarioNode> _nodes = [];
    private readonly List<NodeName> _voters = [];
    private readonly List<Delivery> _deliveries = [];
    private readonly List<Exchange> _open = [];
    private readonly HashSet<(NodeName From, NodeName To)> _cuts = [];
    private readonly List<string> _lines = [];
    private LeaseRules _lease = new();
    private long _reads;

    public ScenarioCluster()
    {
        _observer = new(_clock);
        _redis = new(_clock, _random, new()) { FaultsStopped = true };
        _redis.Freed += () => _nodes.ForEach(a => Post(RedisServer, a, () => Step(a, new LeaseFreed())));
    }

    private ClockReading Now => new(_clock.Now, 1_800_000_000_000 + (long)_clock.Now.TotalMilliseconds);

    /// <summary>What comes of one command.</summary>
    public IReadOnlyList<string> Execute(string command)
    {
        _lines.Clear();
        _nodes.ForEach(a => a.Printed.Clear());
        var words = command.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        Execute(words[0], words[1..]);
        return [.. _lines];
    }

    private void Execute(string verb, string[] words)
    {
        switch (verb)
        {
            case "bootstrapped": Bootstrap(words); break;
            case "cluster": Add(words); _voters.AddRange(words.Select(w => new NodeName(w))); break;
            case "learner": Add(words); break;
            case "redis": Redis(words[0]); break;
            case "start": Array.ForEach(words, w => Start(Find(w))); break;
            case "stop": Array.ForEach(words, w => Stop(Find(w))); break;
            case "wipe": Find(words[0]).Disk = new(new(_random.Id())); break;
            case "freeze": Find(words[0]).Frozen = true; break;
            case "thaw": Find(words[0]).Frozen = false; break;
            case "disk": Find(words[0]).IsDiskBlocked = words[1] == "holds"; break;
            case "cut": _cuts.UnionWith([(new(words[0]), new(words[1])), (new(words[1]), new(words[0]))]); break;
            case "heal": _cuts.Clear(); break;
            case "settle": Settle(); break;
            case "run": Run(int.Parse(words[0].Replace("ms", "", StringComparison.Ordinal), CultureInfo.InvariantCulture)); break;
            case "write": Write(Find(words[0]), words.Length > 1 ? int.Parse(words[1], CultureInfo.InvariantCulture) : 1); break;
            case "read": Step(Find(words[0]), new Read(++_reads)); break;
            case "transfer": Step(Find(words[0]), new TransferLeadership(words.Length > 1 ? new(words[1]) : null)); break;
            case "voter": Step(Find(words[0]), new ChangeVoters(new(words[1]), Votes: true)); break;
            case "remove": Step(Find(words[0]), new ChangeVoters(new(words[1]), Votes: false)); break;
            case "status": _nodes.ForEach(Describe); break;
            default: throw new InvalidOperationException($"a scenario has no command {verb}");
        }
    }

    /// <summary>These voters, bootstrapped some time ago, with n1 leading; how that goes is a scenario of its own.</summary>
    private void Bootstrap(string[] names)
    {
        Execute("cluster", names);
        Execute("start", names);
        Run(1500);
        _lines.Clear();
    }

    private void Add(string[] names) => Array.ForEach(names, n => _nodes.Add(new(new(n), new(new(_random.Id())))));

    private void Redis(string state)
    {
        switch (state)
        {
            case "strict": _lease = new() { StepDownOnLoss = true }; break;
            case "flushed": _redis.Forget(); break;
            default: _redis.Silent = state == "silent"; break;
        }
    }

    private ScenarioNode Find(string name) => _nodes.Single(a => a.Name.Value == name);

    private void Write(ScenarioNode node, int count) =>
        Step(node, new Propose([.. Enumerable.Range(0, count).Select(i => new SimCommand(1, i, 0, -1).Encode())]));

    private void Start(ScenarioNode node) => node.Start(new(
        new()
        {
            Name = node.Name,
            Address = new($"http://{node.Name}", $"http://{node.Name}:9"),
            Voters = _voters,
            Lease = _lease,
        },
        node.Disk.Boot(_random, saveFailed: false),
        Now));

    private void Stop(ScenarioNode node)
    {
        node.Stop();
        _open.RemoveAll(e => e.From == node);
        _nodes.FindAll(a => a != node).ForEach(a => Post(node.Name, a, () => Step(a, new ConnectionEnded(node.Name))));
    }

    private void Run(int milliseconds)
    {
        for (var end = _clock.Now + TimeSpan.FromMilliseconds(milliseconds); _clock.Now < end;)
        {
            _clock.In(TickEvery, () => { });
            _clock.RunNext();
            _open.FindAll(e => _clock.Now - e.SentAt >= SendLimit).ForEach(GiveUp);
            _nodes.ForEach(a => Step(a, Tick.Now));
            Settle();
        }
    }

    /// <summary>Until nobody has anything to do: messages, then disks.</summary>
    private void Settle()
    {
        while (Deliver() || _nodes.Exists(a => a.IsActive && (SaveSome(a) || ApplySome(a))))
        {
        }
    }

    private bool Deliver()
    {
        var at = _deliveries.FindIndex(l => !l.To.Frozen);
        if (at < 0)
        {
            return false;
        }

        var delivery = _deliveries[at];
        _deliveries.RemoveAt(at);
        if (delivery.Process == delivery.To.Process && !_cuts.Contains((delivery.From, delivery.To.Name)))
        {
            delivery.Deliver();
        }

        return true;
    }

    private bool SaveSome(ScenarioNode node)
    {
        if (node.IsDiskBlocked || node.Disk.QueuedSaves.Count == 0)
        {
            return false;
        }

        var ticket = 0L;
        while (node.Disk.QueuedSaves.TryDequeue(out var save))
        {
            node.Disk.Write(save, _observer);
            ticket = save.Ticket;
        }

        Step(node, new Saved(ticket));
        return true;
    }

    private bool ApplySome(ScenarioNode node)
    {
        if (node.ApplyThrough <= node.Disk.Applied)
        {
            return false;
        }

        node.Disk.Applied = node.ApplyThrough;
        Step(node, new Applied(node.ApplyThrough));
        return true;
    }

    private void Describe(ScenarioNode node)
    {
        var view = node.Replica?.View;
        Print(node, view is null ? "is stopped"
            : $"{view.Role}, term {view.Term}, log ends at {view.Last}, saved {view.Saved}, commit {view.Commit}, applied {view.Applied}"
                + (view.Leader is { } leader ? $", follows {leader}".Replace($"follows {node.Name}", "leads", StringComparison.Ordinal) : "")
                + (view.Lease.State == LeaseState.Failsafe ? ", failsafe" : "")
                + (view.Refusal is { } refusal ? $" ({refusal})" : ""));
    }

    /// <summary>What a node tries again and again is printed once in a command, until its role changes.</summary>
    private void Print(ScenarioNode node, string what)
    {
        if (node.Printed.Add(what))
        {
            _lines.Add(string.Create(CultureInfo.InvariantCulture, $"{_clock.Now.TotalMilliseconds,5:0} {node.Name} {what}"));
        }
    }

    private void Post(NodeName from, ScenarioNode to, Action deliver) => _deliveries.Add(new(from, to, to.Process, deliver));

    private sealed record Delivery(NodeName From, ScenarioNode To, int Process, Action Deliver);

    private sealed record Exchange(ScenarioNode From, NodeName To, long Sequence, bool IsBatch, TimeSpan SentAt);
}
