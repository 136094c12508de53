using RestReplicas.Operations.Common;
using RestReplicas.Operations.Deployment;

namespace RestReplicas.CommandLine.Tests.Deployment;

/// <summary>Machines, the cluster on them, and a network that loses one chosen message. It fails a test that costs the majority.</summary>
internal sealed class SimulatedSite
{
    private int _messages;

    public Dictionary<string, SimulatedMachine> Machines { get; private init; } = [];

    /// <summary>The node that leads while a majority runs; null before the bootstrap.</summary>
    public string? Leader { get; set; }

    /// <summary>The changes in their order, such as <c>restart n2</c>.</summary>
    public List<string> Events { get; } = [];

    /// <summary>The number of the request or reply with which a connection is lost, from 1.</summary>
    public int? LostMessage { get; private init; }

    public bool HasLostMessage => _messages >= LostMessage;

    public ConcurrentDictionary<string, bool> OpenSessions { get; } = [];

    public int Level { get; set; } = 8;

    private List<string> Voters => [.. Machines.Keys.Where(name => Machines[name].Votes)];

    public SimulatedSite Copy(int? lostMessage) => new() { Machines = Machines.ToDictionary(), Leader = Leader, LostMessage = lostMessage };

    public bool DeliversMessage() => ++_messages != LostMessage;

    public void Change(string name, Func<SimulatedMachine, SimulatedMachine> change) =>
        Machines[name] = change(Machines.GetValueOrDefault(name, new SimulatedMachine()));

    public SessionReply StatusOf(string name)
    {
        var isReady = TakesPart(name) && Voters.Count(TakesPart) > Voters.Count / 2;
        var awaitsVote = isReady && Machines[name].LooksUntilVote > 0;
        return new SessionReply { IsReady = isReady, AwaitsVote = awaitsVote, Leader = isReady ? Leader : null, Level = Level };
    }

    public void Start(string name)
    {
        var configuredVoters = Machines[name].ConfiguredVoters;
        Events.Add($"start {name}");
        Change(name, machine => machine with { IsRunning = true });
        if (Leader is null && configuredVoters.TrueForAll(voter => TakesPart(voter) && Machines[voter].HasFirstStart))
        {
            configuredVoters.ForEach(voter => Change(voter, machine => machine with { Votes = true }));
            Leader = configuredVoters[0];
        }
    }

    public void Restart(string name)
    {
        Events.Add($"restart {name}");
        var others = Voters.FindAll(voter => voter != name && TakesPart(voter));
        Assert.True(Voters.Count < 3 || others.Count > Voters.Count / 2, $"The restart of {name} costs the majority.");
        if (Leader == name)
        {
            Leader = others.FirstOrDefault(name);
        }
    }

    public Task<string> AskPassword(string name)
    {
        Events.Add($"password {name}");
        return Task.FromResult(Machines[name].Password!);
    }

    public Task<string?> GrantVote(string name)
    {
        ThrowIfLost();
        Assert.True(StatusOf(name).IsReady, $"{name} is promoted before it is ready.");
        if (!Machines[name].Votes && Voters.Exists(voter => Machines[voter].ConfiguredVoters.SequenceEqual([voter])))
        {
            return Task.FromResult<string?>("A voter names only itself.");
        }

        if (!Machines[name].Votes)
        {
            Events.Add($"promote {name}");
            Change(name, machine => machine with { Votes = true });
        }

        ThrowIfLost();
        return Task.FromResult<string?>(null);
    }

    private bool TakesPart(string name) => Machines.GetValueOrDefault(name) is { IsRunning: true, IsCutOff: false };

    private void ThrowIfLost()
    {
        if (!DeliversMessage())
        {
            throw new UserErrorException("No node responds.");
        }
    }
}
