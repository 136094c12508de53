// A program for the released clients. dotnet-client.sh compiles it once, and runs it with both assemblies.
using System.Text.Json.Serialization;
using RestReplicas.Client;

using var store = new ReplicaStore(new ReplicaStoreOptions { Nodes = "http://127.0.0.1:8081", Timeout = TimeSpan.FromMinutes(3) });
var users = store.Collection<User>("users");
await users.PutSchemaAsync();
await users.PutIndexAsync("email", u => u.Email, unique: true, where: u => u.DeletedAt == null);
await users.PutIndexAsync("paying", u => u.Email, unique: true, where: u => u.Plan != "free" && !u.IsLocked);
await users.PutAsync("ann", new("ann@example.org"));
await users.PatchAsync("ann", patch => patch.Increment(u => u.Logins, 1));
await store.CreateBatch().Patch(users, "ann", patch => patch.Increment(u => u.Logins, 2)).ExecuteAsync();

var query = users.Where(u => u.CreatedAt <= DateTime.UtcNow && u.DeletedAt == null).Where("email[like]=ANN");
var found = await users.ListAsync(query.OrderBy(u => u.Logins).ToString()).SingleAsync();
var page = await query.Skip(0).Take(5).Select(user => user.Id).ToListAsync();
await Habits.Check(users, query);
var hasAnn = await query.AnyAsync(user => user.Id == "ann") && await query.FirstOrDefaultAsync() is not null;
Console.WriteLine($"{found.Id} {found.Value.Logins} {page.Count} {hasAnn} {await query.CountAsync()} {await query.DeleteAsync()}");

internal sealed record User(string Email, string Plan = "free", int Logins = 0, bool IsLocked = false, DateTimeOffset? DeletedAt = null)
{
    public DateTime CreatedAt { get; init; } = DateTime.UtcNow;
}

/// <summary>Code that a changed return type, or a new instance method, would break.</summary>
internal static class Habits
{
    public static async Task Check(ReplicaCollection<User> users, ReplicaQuery<User> query)
    {
        var narrowed = users.Query();
        narrowed = narrowed.Where(u => u.Logins > 0).OrderBy(u => u.Email);
        var user = await users.GetAsync("ann");
        user = await users.UpdateAsync("ann", u => u);
        var pages = new[] { await narrowed.GetPageAsync(5) }.ToList();
        pages.Add(new Page<User>([new Document<User>("fake", user.Value, "1.1")], null));
        IAsyncEnumerable<Document<User>> some = query.Take(5);
        some = some.Reverse();
        User own = await query.LastAsync();

        var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.Services.AddRestReplicas(options => options.Nodes = "http://127.0.0.1:8081");
        builder.Services.ConfigureHttpJsonOptions(json => json.SerializerOptions.TypeInfoResolver = Json.Default);
        await using var app = builder.Build();
#if Rbbcd822e || R9bc78a8d
        app.MapGet("/", () => query.Take(5));
#else
        app.MapGet("/", () => some);
#endif
        await app.StartAsync();
        using var http = new HttpClient();
        if (pages.Sum(page => page.Items.Count) != 2 || !(await http.GetStringAsync(app.Urls.Single())).Contains(own.Email))
        {
            throw new InvalidOperationException("A document is missing.");
        }
    }

    private static async Task<User> LastAsync(this ReplicaQuery<User> query) => (await query.GetPageAsync(100)).Items[^1].Value;
}

[JsonSerializable(typeof(IAsyncEnumerable<Document<User>>))]
internal sealed partial class Json : JsonSerializerContext;
