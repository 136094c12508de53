namespace RestReplicas.Benchmarks.Stores;

/// <summary>What an answer says about a write.</summary>
internal enum Verdict
{
    Acknowledged,

    /// <summary>It certainly did not happen.</summary>
    Failed,

    /// <summary>It may have happened.</summary>
    Unknown,
}

/// <summary>A store that speaks HTTP, so that wrk and the loops of this program can drive it.</summary>
internal abstract class HttpStore(Testbed testbed, string logs) : StoreCluster(testbed, logs)
{
    private const int FillingLoops = 64;

    /// <summary>So many writes take a while.</summary>
    private const int Large = 100_000;

    /// <summary>Writes a document, answered when a majority has it on disk.</summary>
    public abstract Exchange Put { get; }

    /// <summary>Opens a stream of all later changes, with their documents.</summary>
    public abstract Exchange Watch { get; }

    public abstract Exchange Get(bool linearizable);

    public abstract HttpRequestMessage Write(Uri member, string key, string value);

    public abstract Verdict Judge(HttpResponseMessage answer, string body);

    public abstract Task HandOver(int leader);

    public override ILoad Load(double writes, bool linearizable = false) =>
        writes == 1 ? new Mix(Put) : new Mix(Get(linearizable), writes > 0 ? Put : null, writes);

    public override Task WriteAll(int times, CancellationToken cancelled) => Write(times * Samples.Keys, Samples.Keys, cancelled);

    /// <summary>Writes the documents with the first keys.</summary>
    public Task Fill(int keys, CancellationToken cancelled) => Write(keys, keys, cancelled);

    /// <summary>So many writes, going round the keys.</summary>
    public async Task<Driven> Write(int count, int keys, CancellationToken cancelled)
    {
        var leader = Urls[await Leader(cancelled)];
        var taken = -1L;
        var driven = await Loops.Run(
            leader,
            FillingLoops,
            (connection, _) =>
            {
                var template = new Template(Put, leader);
                return () =>
                {
                    var number = Interlocked.Increment(ref taken);
                    if (number >= count)
                    {
                        return false;
                    }

                    connection.Ask(template.For(number % keys));
                    if (count >= Large && (number + 1) % (count / 10) == 0)
                    {
                        Console.WriteLine($"  {number + 1:N0} of {count:N0} written");
                    }

                    return true;
                };
            },
            cancelled);
        cancelled.ThrowIfCancellationRequested();
        return driven;
    }

    /// <summary>For loops that write random keys for as long as they are to.</summary>
    public Func<Connection, int, Func<bool>> RandomWrites(Uri leader, int keys) => (connection, loop) =>
    {
        var (template, random) = (new Template(Put, leader), new Random(loop));
        return () =>
        {
            connection.Ask(template.For(random.Next(keys)));
            return true;
        };
    };

    /// <summary>Whether a health route says yes.</summary>
    protected async Task<bool> Yes(int member, string route)
    {
        using var answer = await Http.GetAsync(new Uri(Urls[member], route));
        return answer.IsSuccessStatusCode;
    }

    /// <summary>Waits for the answer to an operator's request, and refuses to go on if it has failed.</summary>
    protected static async Task Done(string what, Task<HttpResponseMessage> request)
    {
        using var answer = await request;
        if (!answer.IsSuccessStatusCode)
        {
            throw new Refusal($"{what} failed: {await answer.Content.ReadAsStringAsync()}");
        }
    }
}
