using Microsoft.Extensions.Hosting;
using RestReplicas.Client;

// The rest of this file is a recipe of docs/recipes.md. A test compares the two.
namespace RestReplicas.Clients.Tests.DotNet.Recipes;

internal sealed class Invoicer(ReplicaStore store) : BackgroundService
{
    private readonly ReplicaCollection<Sale> _sales = store.Collection<Sale>("sales");
    private readonly ReplicaCollection<Invoice> _invoices = store.Collection<Invoice>("invoices");
    private readonly ReplicaCollection<Progress> _jobs = store.Collection<Progress>("jobs");

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            await using var lease = await store.AcquireLeaseAsync("invoicer", TimeSpan.FromSeconds(15), stoppingToken);
            using var leading = CancellationTokenSource.CreateLinkedTokenSource(lease.Lost, stoppingToken);
            try
            {
                await Follow(lease, leading.Token);
            }
            catch (Exception) when (lease.Lost.IsCancellationRequested)
            {
                // The next holder continues from the stored position.
            }
        }
    }

    private async Task Follow(ReplicaLease lease, CancellationToken leading)
    {
        var stored = await _jobs.GetAsync("invoicer", ReadConsistency.Linearizable, leading);
        var progress = stored?.Value ?? new Progress(Position: "0", LastNumber: 0);
        while (true)
        {
            try
            {
                await foreach (var change in _sales.ChangesAsync(progress.Position, leading))
                {
                    await Process(change.Id, change.Value, change.Position);
                }
            }
            catch (ReplicaStoreException error) when (error.StatusCode == HttpStatusCode.Gone)
            {
                // The feed does not go back that far, so read all sales instead.
                var beforeList = await store.GetPositionAsync(leading);
                await foreach (var sale in _sales.ListAsync(cancellationToken: leading))
                {
                    await Process(sale.Id, sale.Value, progress.Position);
                }

                progress = progress with { Position = beforeList };
            }
        }

        async Task Process(string id, Sale? sale, string position)
        {
            var batch = store.CreateBatch().Check(lease);
            if (sale is not null && await _invoices.GetAsync(id, cancellationToken: leading) is null)
            {
                progress = progress with { LastNumber = progress.LastNumber + 1 };
                batch.Add(_invoices, id, new Invoice(progress.LastNumber, sale.Price));
            }

            progress = progress with { Position = position };
            await batch.Put(_jobs, "invoicer", progress).ExecuteAsync(cancellationToken: leading);
        }
    }
}

internal sealed record Sale(decimal Price);

internal sealed record Invoice(int Number, decimal Price);

internal sealed record Progress(string Position, int LastNumber);
