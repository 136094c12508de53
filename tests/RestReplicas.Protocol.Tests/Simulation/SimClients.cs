namespace RestReplicas.Protocol.Tests.Simulation;

/// <summary>
/// Clients that write (some with idempotency keys, repeated after every doubt; some with conditions) and read in every
/// way there is, and report what they were told.
/// </summary>
internal sealed class SimClients(SimCluster cluster)
{
    private const int Clients = 4;

    private readonly SimRandom _random = cluster.Random;
    private long _values;
    private long _keys;

    public long AcceptedWrites { get; private set; }

    public bool IsPaused { get; set; }

    public void Begin()
    {
        for (var i = 0; i < Clients; i++)
        {
            Next();
        }
    }

    private void Next() => cluster.Schedule.In(_random.Delay(40), () =>
    {
        if (!IsPaused)
        {
            Act();
        }

        Next();
    });

    private void Act()
    {
        var node = _random.Pick(cluster.Nodes);
        if (!node.IsRunning || node.View.Damaged is not null)
        {
            return;
        }

        switch (_random.Next(8))
        {
            case 0 or 1 or 2 or 3: Write(NewCommand(node), cluster.Observer.Invoked(), attempts: 4); break;
            case 4 or 5: ReadCurrent(node); break;
            case 6: ReadHere(node); break;
            default: ReadAtPosition(node); break;
        }
    }

    private SimCommand NewCommand(SimNode node)
    {
        var key = _random.Next(5);
        var condition = _random.Chance(0.3) ? node.State.Registers.GetValueOrDefault(key).Version : -1;
        var once = _random.Chance(0.6) ? ++_keys : 0;
        return new(key, ++_values, once, condition) { Padding = _values % 50 == 0 ? 1000 : 0, MadeAt = once % 2 == 0 ? 0 : SimNode.Epoch + (long)cluster.Schedule.Now.TotalMilliseconds };
    }

    /// <summary>Sent to some node; after silence, sent again if it carries a key: the first copy may be under way still.</summary>
    private void Write(SimCommand command, long newest, int attempts)
    {
        var node = cluster.Nodes.Find(n => n.IsRunning && n.View is { Serving: true, StorageFull: false } && _random.Chance(0.8)) ?? _random.Pick(cluster.Nodes);
        var ended = false;
        void Again(TimeSpan wait)
        {
            if (attempts > 0 && !IsPaused)
            {
                cluster.Schedule.In(wait, () => Write(command, newest, attempts - 1));
            }
        }

        cluster.Schedule.In(_random.Delay(1), () => node.WhenUnfrozen(() => node.Write(command, (end, position) =>
        {
            ended = true;
            if (end == WriteOutcome.Applied)
            {
                AcceptedWrites++;
                cluster.Observer.WriteAcknowledged(position, newest);
            }
            else
            {
                Again(_random.Delay(100));
            }
        })));
        cluster.Schedule.In(_random.Delay(1500), () =>
        {
            if (!ended && command.IdempotencyKey != 0)
            {
                Again(TimeSpan.Zero);
            }
        });
    }

    private void ReadCurrent(SimNode node)
    {
        var newest = cluster.Observer.Invoked();
        node.WhenUnfrozen(() => node.Read(index =>
        {
            if (index >= 0)
            {
                cluster.Observer.LinearizableRead(index, newest);
            }
        }));
    }

    private void ReadHere(SimNode node) => node.WhenUnfrozen(() =>
    {
        if (node.View.Damaged is null)
        {
            cluster.Observer.LocalRead(node, node.Applied, node.View.Freshness?.Staleness(node.Now));
        }
    });

    private void ReadAtPosition(SimNode node)
    {
        if (cluster.Positions.Count > 0)
        {
            var position = cluster.Positions[^(1 + _random.Next(Math.Min(50, cluster.Positions.Count)))];
            node.WhenUnfrozen(() =>
            {
                if (node.Applied >= position.Index)
                {
                    cluster.Observer.PositionRead(node, position);
                }
            });
        }
    }
}
