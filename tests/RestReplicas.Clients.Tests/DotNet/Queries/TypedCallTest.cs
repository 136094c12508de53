using Microsoft.Extensions.Logging;
using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>A test with a store on real nodes, whose serializer leaves out nulls.</summary>
public abstract class TypedCallTest : IDisposable
{
    private readonly WarningLog _log = new();

    protected TypedCallTest(ServedCluster cluster)
    {
        Nodes = string.Join(',', cluster.Urls);
        var options = new ReplicaStoreOptions { Nodes = Nodes, Timeout = Eventually.Limit };
        options.SerializerOptions.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull;
        Store = new(options, logger: _log);
    }

    protected string Nodes { get; }

    protected ReplicaStore Store { get; }

    /// <summary>The warnings that the store has logged.</summary>
    protected IEnumerable<string> Warnings => _log.Lines;

    public void Dispose()
    {
        GC.SuppressFinalize(this);
        Store.Dispose();
    }

    protected static async Task<string?> ProblemOf(Task call) => (await Assert.ThrowsAsync<ReplicaStoreException>(() => call)).Problem;

    /// <summary>Stores articles under the ids 0, 1 and so on.</summary>
    private protected async Task<ReplicaCollection<Article>> Fill(string name, params Article[] documents)
    {
        var articles = Store.Collection<Article>(name);
        var batch = Store.CreateBatch();
        foreach (var (number, article) in documents.Index())
        {
            batch.Put(articles, $"{number}", article);
        }

        await batch.ExecuteAsync(cancellationToken: Cancelled);
        return articles;
    }

    private sealed class WarningLog : ILogger<ReplicaStore>
    {
        public ConcurrentQueue<string> Lines { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Lines.Enqueue(formatter(state, exception));
    }
}
