using RestReplicas.Tests.Api.Queries;

namespace RestReplicas.Tests.ReferenceModel.Generated;

/// <summary>Stops each request after a random number of documents, as a timeout would, but repeatably.</summary>
internal sealed class RandomStops(WebNode node, int seed)
{
    private readonly Dice _dice = new(seed);

    /// <param name="mayBeRefused">Whether the query may have no partial response. If it is refused, it is repeated without a stop.</param>
    public async Task<TestResponse> Send(Func<Task<TestResponse>> send, bool mayBeRefused)
    {
        node.StopQueriesAfter(1 + _dice.Below(_dice.Pick(3, 20, 100, 300, 1000)));
        var response = await send();
        node.StopQueriesAfter(null);
        if (!mayBeRefused || response.Status != 422)
        {
            return response;
        }

        response.IsProblem(422, "needs-index").AssertDetailContains("Documents:MaxScan");
        return await send();
    }
}
