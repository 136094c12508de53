using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>A test with documents that an earlier type, or another program, has written.</summary>
public abstract class OlderDocumentTest(ServedCluster cluster) : TypedCallTest(cluster)
{
    /// <summary>The name of this test's collection.</summary>
    protected string Name { get; } = $"older-{Guid.NewGuid():N}";

    protected ReplicaCollection<JsonElement> Raw => Store.Collection<JsonElement>(Name);

    protected static async Task<string> Ids<T>(IAsyncEnumerable<Document<T>> documents) =>
        string.Join(' ', await documents.Select(document => document.Id).ToListAsync(Cancelled));

    protected static Task<long> Delete<T>(ReplicaQuery<T> query)
        where T : notnull => query.DeleteAsync(cancellationToken: Cancelled);

    /// <summary>Stores JSON under the ids 0, 1 and so on.</summary>
    protected async Task<ReplicaCollection<T>> Given<T>(params string[] documents)
        where T : notnull
    {
        foreach (var (number, json) in documents.Index())
        {
            await Put($"{number}", json);
        }

        return Store.Collection<T>(Name);
    }

    protected Task Put(string id, string json) => Raw.PutAsync(id, JsonElement.Parse(json), cancellationToken: Cancelled);

    protected async Task<List<string>> Stored() => await Raw.Query().Select(raw => raw.Value.GetRawText()).ToListAsync(Cancelled);

    private protected sealed class Account
    {
        public string? Email { get; set; }

        public string? Plan { get; set; } = "free";

        public int Credits { get; set; } = 100;

        public int Logins { get; set; }

        public DateTimeOffset? DeletedAt { get; set; }

        public DateTime CreatedAt { get; set; } = DateTime.UtcNow;

        public List<Line> Lines { get; set; } = [];

        public List<string> Tags { get; set; } = ["new"];

        public List<string>? Notes { get; set; }

        public Line Favorite { get; set; } = new("tea");

        public bool IsBroke => Credits <= 0;
    }
}
