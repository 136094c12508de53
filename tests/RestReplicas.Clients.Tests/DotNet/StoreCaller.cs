using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet;

internal sealed record Counter(string Owner, int Count);

/// <summary>
/// Does what programs do with a <see cref="ReplicaStore"/>, and knows of no failure: any exception ends it. After each write it reads, and
/// expects to find it.
/// </summary>
internal sealed class StoreCaller(ReplicaStore store, string name, string shared)
{
    private readonly ReplicaCollection<Counter> _counters = store.Collection<Counter>("counters");

    /// <summary>How often it has raised its own counter.</summary>
    public int Own { get; private set; }

    /// <summary>How often it has raised the one that others raise too.</summary>
    public int Shared { get; private set; }

    /// <summary>The call that took longest since this was set.</summary>
    public TimeSpan Longest { get; set; }

    public async Task Run(CancellationToken stop)
    {
        await Timed(() => _counters.PutAsync(name, new(name, 0)));
        while (!stop.IsCancellationRequested)
        {
            var raised = await Timed(() => _counters.UpdateAsync(name, counter => counter with { Count = counter.Count + 1 }));
            Assert.Equal(++Own, raised.Value.Count);
            Assert.Equal(raised, await Timed(() => _counters.GetAsync(name)));
            if (Own % 4 == 0)
            {
                await Timed(() => _counters.UpdateAsync(shared, counter => counter with { Count = counter.Count + 1 }));
                Shared++;
            }

            if (Own % 8 == 0)
            {
                var added = await Timed(() => store.Collection<Counter>("notes").AddAsync(new(name, Own)));
                var notes = await Timed(async () => await store.Collection<Counter>("notes").ListAsync($"owner={name}&sort=-count").ToListAsync());
                Assert.Equal(Own / 8, notes.Count);
                Assert.Equal(added, notes[0] with { UpdatedAt = null });
            }
        }
    }

    private async Task<T> Timed<T>(Func<Task<T>> call)
    {
        var started = TimeProvider.System.GetTimestamp();
        var result = await call();
        var took = TimeProvider.System.GetElapsedTime(started);
        Longest = took > Longest ? took : Longest;
        return result;
    }
}
