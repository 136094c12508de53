using RestReplicas.Api.Cluster;

namespace RestReplicas.Tests.Api.Cluster;

public sealed class RolledBackResponseTests : FolderTest
{
    /// <summary>In the order in which they are told; as text, the last would be the first.</summary>
    private static readonly string[] Positions = ["10.12", "10.2", "9.30", "2.10", "2.9", "1.7"];

    [Theory]
    [InlineData(3, true)]
    [InlineData(6, false)]
    public async Task Writes_discarded_after_a_leader_change_are_listed_newest_first_up_to_the_limit(int limit, bool more)
    {
        foreach (var part in Positions.Reverse().Chunk(2)) // each file has its writes in the order of the log
        {
            await File.WriteAllLinesAsync(Path.Combine(Folder, $"{part[0]}.jsonl"), part.Select(position => $$"""{"position":"{{position}}"}"""), TestContext.Current.CancellationToken);
        }

        var answer = JsonSerializer.SerializeToElement(RolledBackHandler.Read(Folder, limit), JsonSerializerOptions.Web);
        Assert.Equal(
            Positions.Take(limit), answer.GetProperty("items").EnumerateArray().Select(item => item.GetProperty("position").GetString()!));
        Assert.Equal(more, answer.GetProperty("more").GetBoolean());
    }
}
