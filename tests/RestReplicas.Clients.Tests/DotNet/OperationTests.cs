using RestReplicas.Client.Sending;

namespace RestReplicas.Clients.Tests.DotNet;

public sealed class OperationTests
{
    [Theory]
    [InlineData("GET /v1/books/edda", "get", "books")]
    [InlineData("PUT /v1/books/_A1", "put", "books")]
    [InlineData("GET /v1/books", "find", "books")]
    [InlineData("POST /v1/books/_find", "find", "books")]
    [InlineData("DELETE /v1/books", "delete_many", "books")]
    [InlineData("POST /v1/books/_delete", "delete_many", "books")]
    [InlineData("POST /v1/books/_patch", "patch_many", "books")]
    [InlineData("GET /v1/books/edda/_versions", "versions", "books")]
    [InlineData("PUT /v1/books/_indexes/title", "indexes", "books")]
    [InlineData("POST /v1/_batch", "batch", null)]
    [InlineData("GET /v1/_positions/1.1", "positions", null)]
    public void An_operation_is_named_without_ids(string request, string name, string? collection) =>
        Assert.Equal(new(name, collection), Operation.Of(new Request(new(request.Split(' ')[0]), request.Split(' ')[1])));
}
