// Code for 1.0.1785 and earlier. Exactly the marked lines no longer compile, and upgrade-notes.md lists them. Each has its fix below it.
using Microsoft.AspNetCore.Http.HttpResults;
using RestReplicas.Client;
using Users = System.Collections.Generic.IAsyncEnumerable<RestReplicas.Client.Document<User>>;

internal static class Breaks
{
    public static async Task Use(ReplicaQuery<User> query, Users others)
    {
        var some = query.Take(5);
        some = others; // breaks
        Users declared = query.Take(5);
        new[] { query.Take(5) }.ToList().Add(others); // breaks
        new Users[] { query.Take(5) }.ToList().Add(others);
        Task<Users> task = Task.FromResult(query.Take(5)); // breaks
        task = Task.FromResult<Users>(query.Take(5));
        Ok<Users> result = TypedResults.Ok(query.Skip(5)); // breaks
        result = TypedResults.Ok<Users>(query.Skip(5));
        User user = await query.FirstAsync(); // breaks
        user = await Breaks.FirstAsync(query);
    }

    private static async Task<User> FirstAsync(this ReplicaQuery<User> query) => (await query.GetPageAsync(1)).Items[0].Value;
}
