namespace RestReplicas.Protocol.Tests.Scenarios;

/// <summary>One step of one replica: its effects executed and printed, and what changed about it.</summary>
internal sealed partial class ScenarioCluster
{
    private void Step(ScenarioNode node, Input input)
    {
        if (!node.IsActive)
        {
            return;
        }

        if (input is LeaseResponse answer && OutputFormatter.Of(answer, node.Replica!.View.Lease.Token) is { } said)
        {
            Print(node, said);
        }

        List<Effect> effects = [.. node.Replica!.Step(input, Now)];
        foreach (var effect in effects.Select(e => e is Send { IsBatch: true } send ? WithEntries(node, send, effects) : e))
        {
            if (OutputFormatter.Of(effect, NameOf) is { } told)
            {
                Print(node, told);
            }

            ExecuteEffect(node, effect);
        }

        PrintChanges(node);
    }

    /// <summary>Entries that this very step appended are in its saves.</summary>
    private static Send WithEntries(ScenarioNode node, Send send, List<Effect> effects)
    {
        var missing = effects.OfType<Save>().SelectMany(s => s.Entries).Where(e => e.Index > node.Log.Last);
        var append = (AppendRequest)send.Request;
        List<Entry> entries = [.. node.Log.EntriesAfter(append.Previous.Index), .. missing];
        return send with { Request = append with { Entries = entries[..(int)(send.Through - append.Previous.Index)] } };
    }

    private void ExecuteEffect(ScenarioNode node, Effect effect)
    {
        switch (effect)
        {
            case Save save: node.QueueSave(save); break;
            case Send send: SendRequest(node, send); break;
            case Reply reply: node.Answer(reply); break;
            case Apply apply: node.ApplyThrough = apply.Through; break;
            case LeaseCall call: Call(node, call); break;
            case Probe probe when Find(probe.Peer.Value).Replica is null:
                Print(node, $"finds that {probe.Peer}'s port is closed");
                Step(node, new ConnectionRefused(probe.Peer));
                break;
            default: break;
        }
    }

    private void SendRequest(ScenarioNode node, Send send)
    {
        var receiver = Find(send.To.Value);
        var exchange = new Exchange(node, send.To, send.Sequence, send.IsBatch, _clock.Now);
        _open.Add(exchange);
        if (receiver.Replica is null)
        {
            Post(send.To, node, () => GiveUp(exchange));
            return;
        }

        Post(node.Name, receiver, () => Step(receiver, new RequestReceived(receiver.RegisterRequest(response => Answer(receiver, exchange, response)), send.Request)));
    }

    private void Answer(ScenarioNode from, Exchange exchange, Response response)
    {
        var routine = response is AppendResponse { Matched: true } && !exchange.IsBatch;
        if (!routine && OutputFormatter.Of(response) is { } told)
        {
            Print(from, $"→ {exchange.From.Name}: {told}");
        }

        Post(from.Name, exchange.From, () =>
        {
            if (_open.Remove(exchange))
            {
                Step(exchange.From, new ResponseReceived(from.Name, exchange.Sequence, response));
            }
        });
    }

    /// <summary>Nobody is there, or nobody answered in time.</summary>
    private void GiveUp(Exchange exchange)
    {
        if (_open.Remove(exchange))
        {
            Step(exchange.From, new RequestFailed(exchange.To, exchange.Sequence));
        }
    }

    private void Call(ScenarioNode node, LeaseCall call)
    {
        var started = _clock.Now;
        Post(RedisServer, node, () =>
        {
            if (_redis.Execute(call, node.Name.Value, started) is { } answer)
            {
                Step(node, answer);
            }
        });
    }

    private void PrintChanges(ScenarioNode node)
    {
        var (before, now) = (node.Before!, node.Replica!.View);
        node.Before = now;
        if (before.Role != now.Role)
        {
            node.Printed.Clear();
            Print(node, $"is {now.Role.ToString().ToLowerInvariant()} in term {now.Term}" + (now.Refusal is { } why ? $" ({why})" : ""));
        }

        if (!before.Serving && now.Serving)
        {
            Print(node, "serves");
        }

        if (now.Commit > before.Commit && now.Role == Role.Leader)
        {
            Print(node, $"commits through {now.Commit}");
        }

        if (before.Configuration is not null && now.Configuration is { } configuration && configuration != before.Configuration)
        {
            Print(node, $"counts {string.Join(", ", configuration.Voters.Select(v => v.Name))}"
                + (configuration.Replacing.Count > 0 ? $"; {string.Join(", ", configuration.Replacing)} is being replaced" : ""));
        }

        if (now.Role is Role.Follower or Role.Learner && now.Leader is { } leader && leader != before.Leader)
        {
            Print(node, $"follows {leader}");
        }
    }

    private string NameOf(DiskId disk) => _nodes.Find(a => a.Disk.Id == disk)?.Name.Value ?? "a lost disk";
}
