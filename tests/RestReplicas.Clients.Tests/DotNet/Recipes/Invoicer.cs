using RestReplicas.Client;

// The rest of this file is a recipe of docs/build/recipes.md. A test compares the two.
namespace RestReplicas.Clients.Tests.DotNet.Recipes;

internal static class Invoicer
{
    public static async Task Handle(Change<Sale> change, SubscriptionContext context)
    {
        var invoices = context.Store.Collection<Invoice>("invoices");
        var numbers = context.Store.Collection<LastNumber>("numbers");
        if (change is not { Kind: ChangeKind.Created, Value: { } sale } || await invoices.GetAsync(change.Id) is not null)
        {
            return;
        }

        var last = await numbers.GetAsync("invoices");
        var number = (last?.Value.Number ?? 0) + 1;
        context.Batch.Add(invoices, change.Id, new Invoice(number, sale.Price)).Put(numbers, "invoices", new LastNumber(number));
    }
}

internal sealed record Sale(decimal Price);

internal sealed record Invoice(int Number, decimal Price);

internal sealed record LastNumber(int Number);
