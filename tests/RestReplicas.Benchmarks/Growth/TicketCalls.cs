using RestReplicas.Client;

namespace RestReplicas.Benchmarks.Growth;

/// <summary>The features that use the .NET client, on the tickets of tickets.mjs. Each checks its result.</summary>
internal static class TicketCalls
{
    /// <summary>The first argument of the process that makes a call.</summary>
    public const string Command = "ticket-call";

    private const int BatchSize = 1000;

    public static async Task Run(string call, string url, int documents)
    {
        using var store = new ReplicaStore(url);
        var tickets = store.Collection<Ticket>("tickets");
        var ofOneTeam = tickets.Where(ticket => ticket.Team == 3);
        switch (call)
        {
            case "list":
                Assert.Equal(documents, await tickets.ListAsync().CountAsync());
                break;
            case "sorted":
                Assert.Equal(documents / 10, (await ofOneTeam.OrderByDescending(ticket => ticket.Minutes).ToListAsync()).Count);
                break;
            case "totals":
                var byCustomer = tickets.Where(ticket => ticket.Minutes >= 0).GroupBy(ticket => ticket.Customer);
                Assert.Equal(documents / 10, (await byCustomer.SumAsync(ticket => ticket.Minutes)).Count);
                break;
            case "subscription":
                await Handle(tickets, documents / 10);
                break;
            case "undo":
                var deletion = await ofOneTeam.DeleteUndoablyAsync();
                Assert.Equal(documents / 10, (await tickets.UndoAsync(deletion.Request!)).Restored);
                break;
            case "load":
                await Load(store, documents);
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(call));
        }
    }

    private static async Task Handle(ReplicaCollection<Ticket> tickets, int documents)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var handled = 0;
        await using var subscription = tickets.Subscribe("dotnet", (_, _) =>
        {
            if (++handled == documents)
            {
                done.SetResult();
            }

            return Task.CompletedTask;
        });
        await done.Task;
    }

    private static async Task Load(ReplicaStore store, int documents)
    {
        var copies = store.Collection<Ticket>("typed-tickets");
        foreach (var numbers in Enumerable.Range(0, documents).Chunk(BatchSize))
        {
            var batch = store.CreateBatch();
            foreach (var number in numbers)
            {
                batch.Add(copies, $"{Guid.NewGuid()}", new(number % 10, $"c{number / 10}", number % 600, "The printer is on fire", []));
            }

            await batch.ExecuteAsync();
        }

        Assert.Equal(documents, await copies.Where(ticket => ticket.Minutes >= 0).CountAsync());
    }

    private sealed record Ticket(int Team, string Customer, int Minutes, string Subject, List<Reply> Replies);

    private sealed record Reply(string By, string Text);
}
