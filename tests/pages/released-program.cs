// A program for the released clients. dotnet-client.sh compiles it once, and runs it with both assemblies.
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
var hasAnn = await query.AnyAsync(user => user.Id == "ann") && await query.FirstOrDefaultAsync() is not null;
Console.WriteLine($"{found.Id} {found.Value.Logins} {page.Count} {hasAnn} {await query.CountAsync()} {await query.DeleteAsync()}");

internal sealed record User(string Email, string Plan = "free", int Logins = 0, bool IsLocked = false, DateTimeOffset? DeletedAt = null)
{
    public DateTime CreatedAt { get; init; } = DateTime.UtcNow;
}
