// The same with a client that Kiota generates:
//
//   dotnet tool install --global Microsoft.OpenApi.Kiota
//   dotnet add package Microsoft.Kiota.Bundle
//   kiota generate --language csharp --openapi http://127.0.0.1:8081/swagger/v1/generators.json --output Kiota \
//     --namespace-name KiotaClient --class-name RestReplicasClient --exclude-backward-compatible
using System.Net;
using System.Net.Sockets;
using Microsoft.Kiota.Abstractions.Authentication;
using Microsoft.Kiota.Bundle;
using Microsoft.Kiota.Http.HttpClientLibrary.Middleware.Options;
using KiotaClient;
using KiotaClient.Models;
using static Bookshop.NSwagBookshop;

namespace Bookshop;

internal static class KiotaBookshop
{
    public static async Task Run(Uri node)
    {
        using var adapter = new DefaultRequestAdapter(new AnonymousAuthenticationProvider()) { BaseUrl = node.ToString().TrimEnd('/') };
        var books = new RestReplicasClient(adapter).V1[$"books-{Guid.NewGuid():N}"];

        var added = await books.PostAsync(new() { AdditionalData = { ["title"] = "Edda", ["pages"] = 300 } });
        var headers = new HeadersInspectionHandlerOption { InspectResponseHeaders = true };
        var book = await books[added!.Id!].GetAsync(request =>
        {
            request.QueryParameters.Consistency = Consistency.Linearizable;
            request.Options.Add(headers);
        });
        Expect(book!.AdditionalData["title"] is "Edda");
        Expect(headers.ResponseHeaders["ETag"].Single() == $"\"{added.Version}\"");

        await books[added.Id!].DeleteAsync();
        try
        {
            await books[added.Id!].GetAsync(request => request.QueryParameters.Consistency = Consistency.Linearizable);
            Expect(false);
        }
        catch (Problem missing)
        {
            Expect(missing.Type == "not-found" && missing.Message == missing.Detail);
        }

        const string Reader = "+o'hara:a|b=c@example.org";
        Expect((await books[Reader].PutAsync(new() { AdditionalData = { ["name"] = "Ann" } }))!.Id == Reader);

        await ChangeMatching(new RestReplicasClient(adapter));
        await RepeatWithOneKey();
    }

    /// <summary>Filters are one string here, written as in a URL.</summary>
    private static async Task ChangeMatching(RestReplicasClient shop)
    {
        var name = $"books-{Guid.NewGuid():N}";
        var books = shop.V1[name];
        await shop.V1.Batch.PostAsync(new() { Operations = [Put("a", "Edda", 100), Put("b", "Egil & Njál", 200), Put("c", "Saga", 300)] });
        Expect(await Ids($"pages[gte]=200&title={Uri.EscapeDataString("Egil & Njál")}") == "b");

        await books.PatchAsync(new() { AdditionalData = { ["lent"] = true } }, request => request.QueryParameters.Filters = "pages[lt]=200");
        Expect(await Ids("lent=true") == "a");

        var headers = new HeadersInspectionHandlerOption { InspectResponseHeaders = true };
        await books.DeleteAsync(request =>
        {
            request.QueryParameters.Filters = "pages[gte]=200";
            request.Options.Add(headers);
        });
        Expect(await Ids(filters: null) == "a");

        await books.Restore.PostAsync(new() { At = headers.ResponseHeaders["Replica-At"].Single(), Filters = "pages=300" });
        Expect(await Ids(filters: null) == "a,c");

        var found = await books.Find.PostAsync(
            new() { Where = new() { AdditionalData = { ["pages"] = 300 } } },
            request => request.QueryParameters.Consistency = Consistency.Linearizable);
        Expect(found!.Items!.Single().Id == "c");

        BatchToRunOperation Put(string id, string title, int pages) => new()
        {
            Op = BatchToRunOperation_op.Put,
            Collection = name,
            Id = id,
            Document = new() { AdditionalData = { ["title"] = title, ["pages"] = pages } },
        };

        async Task<string> Ids(string? filters)
        {
            var page = await books.GetAsync(request =>
            {
                request.QueryParameters.Filters = filters;
                request.QueryParameters.Consistency = Consistency.Linearizable;
            });
            return string.Join(',', page!.Items!.Select(item => item.Id));
        }
    }

    /// <summary>The client does so by itself after 504, when a write may have happened.</summary>
    private static async Task RepeatWithOneKey()
    {
        using var node = Listen(out var address);
        using var adapter = new DefaultRequestAdapter(new AnonymousAuthenticationProvider()) { BaseUrl = address };
        var adding = new RestReplicasClient(adapter).V1["books"].PostAsync(new(), request => request.Headers.Add("Idempotency-Key", $"{Guid.NewGuid()}"));
        var keys = new List<string?>();
        foreach (var status in (int[])[504, 503, 201])
        {
            var asked = await node.GetContextAsync();
            keys.Add(asked.Request.Headers["Idempotency-Key"]);
            asked.Response.StatusCode = status;
            asked.Response.Headers["Retry-After"] = "1";
            asked.Response.ContentType = "application/json";
            asked.Response.Close("{}"u8.ToArray(), willBlock: false);
        }

        await adding;
        Expect(keys[0] is not null && keys.Distinct().Count() == 1);
    }

    private static HttpListener Listen(out string address)
    {
        using var free = new TcpListener(IPAddress.Loopback, 0);
        free.Start();
        address = $"http://127.0.0.1:{((IPEndPoint)free.LocalEndpoint).Port}";
        free.Stop();
        var listener = new HttpListener { Prefixes = { address + "/" } };
        listener.Start();
        return listener;
    }
}
