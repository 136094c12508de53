using System.Net.Http.Json;
using RestReplicas.Tests.Storage;

namespace RestReplicas.Tests.Configuration;

/// <summary>Nodes as users start them, without the variable that lets tests use the level that is still being developed.</summary>
[Tier(Tier.Full)]
public sealed class OfferedLevelTests : FolderTest
{
    private readonly string _url = $"http://127.0.0.1:{Ports.Free()}";

    public static bool IsNewestOffered => OfferedLevel.OutsideTests == ClusterLevel.Newest;

    private string Data => Path.Combine(Folder, "n1");

    [Fact]
    public async Task A_new_cluster_has_the_newest_complete_level_and_does_not_advise_to_raise_it()
    {
        await using var node = Start();
        await node.WaitForLine("serves as leader");
        using var http = new HttpClient { BaseAddress = new(_url) };

        var cluster = await http.GetFromJsonAsync<JsonElement>("/cluster", Cancelled);
        using var index = await http.PutAsJsonAsync("/v1/orders/_indexes/sku?timeout=50000", new { path = "lines[].sku" }, Cancelled);

        Assert.Equal(OfferedLevel.OutsideTests, cluster.GetProperty("level").GetInt32());
        Assert.Equal(JsonValueKind.Null, cluster.GetProperty("nextLevel").ValueKind);
        Assert.Equal(201, (int)index.StatusCode);
    }

    /// <summary>The release that completes the level may give the same number to another format.</summary>
    [Fact(Skip = "All levels are offered.", SkipWhen = nameof(IsNewestOffered))]
    public async Task A_file_of_the_unfinished_level_is_refused()
    {
        StoreWorld.CreateDisk(Data, ClusterLevel.Newest);

        await using var node = Start();

        Assert.Equal(1, await node.WaitForExit());
        Assert.Contains($"reads formats up to {5 + OfferedLevel.OutsideTests}", string.Concat(node.Output), StringComparison.Ordinal);
    }

    private ChildProcess Start()
    {
        var peers = $"http://127.0.0.1:{Ports.Free()}";
        string[] arguments =
        [
            Programs.Replica, "--Node:Name=n1", $"--Node:PublicUrl={_url}", $"--Node:PeerUrl={peers}", $"--Cluster:Voters:n1={peers}",
            $"--Node:DataDirectory={Data}", "--Cluster:Name=test", "--Node:Rehearse=false",
        ];
        var environment = TestCluster.LongTimeouts.ToDictionary(setting => setting.Key, string? (setting) => setting.Value);
        environment[NextLevel.Variable] = null;
        return new(Programs.DotNet, arguments, environment);
    }
}
