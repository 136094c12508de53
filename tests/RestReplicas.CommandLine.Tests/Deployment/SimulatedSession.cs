using System.Collections.Immutable;
using RestReplicas.CommandLine.Serve;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Deployment;

namespace RestReplicas.CommandLine.Tests.Deployment;

/// <summary>Answers as <see cref="MachineSession"/> does. <c>tests/e2e/deployment/ssh-deployment.sh</c> tests the real one.</summary>
internal sealed class SimulatedSession : IMachineConnection
{
    public const string FirstStart = $"{FileNames.Data}/first-start";

    private readonly SimulatedSite _site;
    private readonly string _name;
    private readonly string _program;
    private ImmutableDictionary<string, string> _files = [];
    private (string Kind, string Text) _next;
    private int _wrongPasswords;

    public SimulatedSession(SimulatedSite site, string name, string program)
    {
        _site = site;
        _name = name;
        _program = program;
        site.Machines.TryAdd(name, new SimulatedMachine());
        site.OpenSessions[name] = true;
        HasFailed = !Machine.IsReachable;
        _next = Machine.Password is null ? Greeting : ("password", "");
    }

    public string LastLine => Machine.SessionError ?? "Connection closed";

    public bool HasFailed { get; private set; }

    private (string Kind, string Text) Greeting => (Machine.IsBusy ? "busy" : "ready", "");

    private SimulatedMachine Machine
    {
        get => _site.Machines[_name];
        set => _site.Machines[_name] = value;
    }

    public Task<(string Kind, string Text)?> Receive(CancellationToken stop) =>
        Task.FromResult<(string Kind, string Text)?>(Machine.SessionError is null && TryDeliver() ? _next : null);

    public Task Send(ReadOnlyMemory<byte> bytes, CancellationToken stop)
    {
        if (_next.Kind == "password")
        {
            CheckPassword(Encoding.UTF8.GetString(bytes.Span));
        }
        else if (TryDeliver())
        {
            _next = ("reply", JsonSerializer.Serialize(Answer(JsonSerializer.Deserialize<SessionRequest>(bytes.Span)!)));
        }

        return Task.CompletedTask;
    }

    public void Dispose() => _site.OpenSessions.TryRemove(_name, out _);

    private void CheckPassword(string line)
    {
        if (line == $"{Machine.Password}\n")
        {
            _next = Greeting;
        }
        else
        {
            HasFailed = ++_wrongPasswords == 3;
        }
    }

    private bool TryDeliver()
    {
        HasFailed = HasFailed || !_site.DeliversMessage();
        return !HasFailed;
    }

    private SessionReply Answer(SessionRequest request)
    {
        switch (request.Action)
        {
            case SessionAction.Compare:
                _files = request.Files!.ToImmutableDictionary(file => file.Key, file => Encoding.UTF8.GetString(file.Value));
                return _site.StatusOf(_name) with { Difference = Machine.Compare(_files.Remove(FirstStart), _program) };
            case SessionAction.Install when Machine.InstallError is { } error:
                return new SessionReply { Error = error };
            case SessionAction.Install:
                Install();
                break;
            case SessionAction.ReadStatus when Machine.LooksUntilVote > 0:
                Machine = Machine with { LooksUntilVote = Machine.LooksUntilVote - 1, Votes = Machine.LooksUntilVote == 1 };
                break;
            case SessionAction.InstallKeys:
                _site.Events.Add($"keys {_name}");
                Machine = Machine with { Files = Machine.Files.SetItem(FileNames.Keys, _files[FileNames.Keys]) };
                break;
        }

        return _site.StatusOf(_name) with { HasNextLevel = _site.Machines.Values.All(machine => machine.Program == "3.0") };
    }

    private void Install()
    {
        var difference = Machine.Compare(_files, _program);
        var hasFirstStart = difference.IsInstalled ? Machine.HasFirstStart : _files.ContainsKey(FirstStart);
        Machine = Machine with { Files = _files.Remove(FirstStart), Program = _program, HasFirstStart = hasFirstStart };
        if (!difference.IsRunning)
        {
            _site.Start(_name);
        }
        else if (difference.Starts)
        {
            _site.Restart(_name);
        }
        else
        {
            _site.Events.Add($"copy {_name}");
        }
    }
}
