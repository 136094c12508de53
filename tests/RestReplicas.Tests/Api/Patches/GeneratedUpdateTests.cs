using RestReplicas.Tests.ReferenceModel.Generated;
using RestReplicas.Tests.ReferenceModel.Naive;

namespace RestReplicas.Tests.Api.Patches;

/// <summary>Compares generated updates with <see cref="NaiveUpdate"/>.</summary>
[Tier(Tier.Full)]
public sealed class GeneratedUpdateTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    [Fact]
    public void Updates_and_upserts_give_the_documents_of_the_naive_model()
    {
        var differences = new Differences();
        var samples = UpdateGenerator.Cases(seeds: 10, isPortable: false).ToList();
        var refused = 0;
        foreach (var sample in samples)
        {
            var expected = sample.ByModel();
            refused += expected is null ? 1 : 0;
            differences.Compare($"{sample}", UpdateCase.Describe(expected), UpdateCase.Describe(sample.ByService()));
        }

        differences.AssertNone();
        Assert.InRange(refused, samples.Count / 10, samples.Count / 2);
    }

    [Fact]
    public async Task A_node_stores_the_documents_of_the_naive_model()
    {
        const string Url = "/v1/updated/a";
        var node = fixture.Node;
        var differences = new Differences();
        foreach (var sample in UpdateGenerator.Cases(seeds: 1, isPortable: false).Where(sample => sample.Document is not null).Take(200))
        {
            await node.Put(Url, sample.Document!);
            var body = $$"""{"where":{{sample.Where}},"update":{{sample.Update}},"arrayFilters":{{sample.ArrayFilters}},"all":true}""";
            var response = sample is { Where: "{}", ArrayFilters: "[]" }
                ? await node.Send("PATCH", Url, WebNode.Content(sample.Update))
                : await node.Post("/v1/updated/_patch", body);

            var stored = (await node.Get(Url)).Text;
            var isRefused = response.Status is 400 or 409 || response.Is(200).Text.Contains("\"unfit\":1", StringComparison.Ordinal);
            var actual = isRefused && stored == sample.Document ? null : JsonNode.Parse(stored)!.AsObject();
            differences.Compare($"{sample}", UpdateCase.Describe(sample.ByModel()), UpdateCase.Describe(actual));
        }

        differences.AssertNone();
    }
}
