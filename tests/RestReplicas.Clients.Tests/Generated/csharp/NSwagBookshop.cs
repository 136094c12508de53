// A bookshop on RestReplicas, with a client that NSwag generates from the service's OpenAPI document:
//
//   dotnet tool install --global NSwag.ConsoleCore
//   nswag openapi2csclient /input:http://127.0.0.1:8081/swagger/v1/generators.json /output:RestReplicas.cs \
//     /namespace:RestReplicas /className:RestReplicasClient /jsonLibrary:SystemTextJson /generateNullableReferenceTypes:true \
//     /generateOptionalParameters:true /wrapResponses:true /useBaseUrl:false /excludedTypeNames:Document
//
// Any node will do: what it cannot answer itself it redirects to the leader, and HttpClient follows.
global using Document = object; // a document may be of any type

using System.Text.Json;
using RestReplicas;

namespace Bookshop
{
    internal sealed record Book(string Title, int Pages, bool Lent = false);

    internal static class NSwagBookshop
    {
        public static async Task Run(Uri node)
        {
            using var http = new HttpClient { BaseAddress = node };
            var shop = new RestReplicasClient(http);
            var books = $"books-{Guid.NewGuid():N}";

            // A key makes it safe to send this again if no answer comes: the book is added once.
            var added = await shop.CreateDocumentAsync(books, new Book("Edda", 300), idempotencyKey: $"{Guid.NewGuid()}");
            var id = added.Result.Id;
            Expect(added.Headers["ETag"].Single() == $"\"{added.Result.Version}\"");

            // Read the newest state, and write only if nobody else has written in between.
            var found = await shop.GetDocumentAsync(books, id, Consistency.Linearizable);
            var book = ((JsonElement)found.Result).Deserialize<Book>(JsonSerializerOptions.Web)!;
            var version = found.Headers["ETag"].Single();
            await shop.PutDocumentAsync(books, id, book with { Lent = true }, ifMatch: version);
            try
            {
                await shop.PutDocumentAsync(books, id, book, ifMatch: version);
                Expect(false);
            }
            catch (ApiException<Problem> stale)
            {
                Expect(stale.Result is { Type: "precondition-failed", Outcome: "none" } && stale.Message == stale.Result.Detail);
            }

            var page = await shop.ListDocumentsAsync(books, filters: new Dictionary<string, string> { ["pages[gte]"] = "250" }, consistency: Consistency.Linearizable);
            Expect(page.Result.Items.Single().Id == id);

            await shop.DeleteDocumentAsync(books, id, Acks.All);
            try
            {
                await shop.GetDocumentAsync(books, id, Consistency.Linearizable);
                Expect(false);
            }
            catch (ApiException<Problem> missing)
            {
                Expect(missing.Result.Type == "not-found");
            }

            await SendBatches(shop, books);
            await ChangeMatching(shop, books);

            const string Reader = "+o'hara:a|b=c@example.org";
            Expect((await shop.PutDocumentAsync(books, Reader, new { })).Result.Id == Reader);
        }

        private static async Task SendBatches(RestReplicasClient shop, string books)
        {
            var added = await shop.RunBatchAsync(new BatchToRun
            {
                Operations =
                [
                    new() { Op = BatchToRunOperationOp.Put, Collection = books, Id = "a", Document = new Book("Edda", 100), IfNoneMatch = "*" },
                    new() { Op = BatchToRunOperationOp.Put, Collection = books, Id = "b", Document = new Book("Egils saga", 200) },
                    new() { Op = BatchToRunOperationOp.Put, Collection = books, Id = "c", Document = new Book("Njáls saga", 250) },
                    new() { Op = BatchToRunOperationOp.Put, Collection = books, Id = "d", Document = new Book("Draft", 1), Expires = "1h" },
                    new() { Op = BatchToRunOperationOp.Post, Collection = $"{books}-loans", Document = new { Book = "a" } },
                ],
            });
            Expect(added.Result.Results.All(result => result.Status == 201));

            var changed = await shop.RunBatchAsync(new BatchToRun
            {
                Operations =
                [
                    new() { Op = BatchToRunOperationOp.Check, Collection = books, Id = "a", IfMatch = added.Result.Position },
                    new() { Op = BatchToRunOperationOp.Patch, Collection = books, Id = "c", Patch = new { Pages = 300 } },
                    new() { Op = BatchToRunOperationOp.Delete, Collection = books, Id = "d" },
                ],
            });
            Expect(changed.Result.Results.Select(result => result.Status).SequenceEqual([200, 200, 204]));
        }

        private static async Task ChangeMatching(RestReplicasClient shop, string books)
        {
            await shop.PatchDocumentsAsync(books, new { Lent = true }, filters: Filter("pages[lt]", "200"));
            Expect(await Ids(Filter("lent", "true")) == "a");

            var deleted = await shop.DeleteDocumentsAsync(books, filters: Filter("pages[gte]", "200"));
            Expect(await Ids(filters: null) == "a");

            await shop.RestoreDocumentsAsync(books, body: new() { At = deleted.Headers["Replica-At"].Single(), Filters = "pages=300" });
            Expect(await Ids(filters: null) == "a,c");

            var found = await shop.FindDocumentsAsync(books, new() { Where = new { Pages = 300 } }, consistency: Consistency.Linearizable);
            Expect(found.Result.Items.Single().Id == "c");

            static Dictionary<string, string> Filter(string name, string value) => new() { [name] = value };

            async Task<string> Ids(Dictionary<string, string>? filters)
            {
                var page = await shop.ListDocumentsAsync(books, filters: filters, consistency: Consistency.Linearizable);
                return string.Join(',', page.Result.Items.Select(item => item.Id));
            }
        }

        internal static void Expect(bool condition, [System.Runtime.CompilerServices.CallerArgumentExpression(nameof(condition))] string what = "") =>
            _ = condition ? true : throw new InvalidOperationException($"This does not hold: {what}");
    }
}

namespace RestReplicas
{
    /// <summary>The message of an exception is what the service says.</summary>
    public partial class ApiException<TResult>
    {
        public override string Message => Result is Problem problem ? problem.Detail : base.Message;
    }

    public partial class RestReplicasClient
    {
        static partial void UpdateJsonSerializerSettings(JsonSerializerOptions settings) => settings.PropertyNamingPolicy = JsonNamingPolicy.CamelCase;
    }
}
