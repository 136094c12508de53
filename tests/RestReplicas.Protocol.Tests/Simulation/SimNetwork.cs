namespace RestReplicas.Protocol.Tests.Simulation;

/// <summary>
/// Loses, delays, reorders and duplicates requests and answers; links are cut one way or both. Every request ends in
/// exactly one answer or failure at its sender, as over HTTP with a time limit.
/// </summary>
internal sealed class SimNetwork(Schedule schedule, SimRandom random, FaultMix faults)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMilliseconds(900);

    /// <summary>Later messages on a stream overtake one that takes longer than this.</summary>
    private static readonly TimeSpan Overtaken = TimeSpan.FromMilliseconds(80);

    private readonly HashSet<(NodeName From, NodeName To)> _cuts = [];

    /// <summary>The time when the last message on each stream arrives.</summary>
    private readonly Dictionary<(SimNode From, SimNode To), TimeSpan> _streams = [];

    public bool FaultsStopped { get; set; }

    public void Cut(NodeName from, NodeName to) => _cuts.Add((from, to));

    public void Heal() => _cuts.Clear();

    public bool IsCut(NodeName from, NodeName to) => _cuts.Contains((from, to));

    /// <param name="isStreamed">Whether the request and its answer stay behind earlier ones, unless they are very late.</param>
    /// <param name="ask">Delivers the request at the receiver, which answers through the action, now or later.</param>
    /// <param name="done">The answer; null: none in time, or the connection was refused.</param>
    public void Exchange(SimNode from, SimNode to, bool isStreamed, Action<Action<Response>> ask, Action<Response?> done)
    {
        var ended = false;
        void End(Response? response)
        {
            if (!ended)
            {
                ended = true;
                done(response);
            }
        }

        void Deliver()
        {
            if (IsCut(from.Name, to.Name))
            {
                return;
            }

            if (!to.IsRunning)
            {
                schedule.In(Delay(), () => End(null));
                return;
            }

            to.WhenUnfrozen(() => ask(response => Pass(to, from, isStreamed, () => End(response))));
        }

        Pass(from, to, isStreamed, Deliver);
        if (!FaultsStopped && random.Chance(faults.Duplication))
        {
            Pass(from, to, isStreamed: false, Deliver);
        }

        schedule.In(Limit * random.Between(0.5, 1), () => End(null));
    }

    private void Pass(SimNode from, SimNode to, bool isStreamed, Action deliver)
    {
        if (!IsCut(from.Name, to.Name) && (FaultsStopped || !random.Chance(faults.Loss)))
        {
            schedule.In(isStreamed ? DelayOnStream(from, to) : Delay(), () =>
            {
                if (!IsCut(from.Name, to.Name))
                {
                    deliver();
                }
            });
        }
    }

    private TimeSpan DelayOnStream(SimNode from, SimNode to)
    {
        var delay = Delay();
        if (delay > Overtaken)
        {
            return delay;
        }

        var arrival = TimeSpan.FromTicks(Math.Max((schedule.Now + delay).Ticks, _streams.GetValueOrDefault((from, to)).Ticks));
        _streams[(from, to)] = arrival;
        return arrival - schedule.Now;
    }

    private TimeSpan Delay() =>
        !FaultsStopped && random.Chance(faults.LongDelay) ? random.Delay(300) : random.Delay(FaultsStopped ? 1 : faults.Delay);
}
