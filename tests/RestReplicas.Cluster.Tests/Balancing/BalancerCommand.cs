using RestReplicas.Cluster.Tests.Campaigns;

namespace RestReplicas.Cluster.Tests.Balancing;

/// <summary><c>dotnet run --project tests/RestReplicas.Cluster.Tests -- balancers --through nginx --faults N</c></summary>
internal static class BalancerCommand
{
    public const string Name = "balancers";

    private const string Help = """
        balancers [--through haproxy|nginx|followers] [--faults N] [--only KIND]
          through the files of compose/, or through the nodes themselves, of which followers forward: with clients that know nothing of
          keys and redirects. Those of a node itself ask another one before it is hit. Without --through: one after the other.
        """;

    private static readonly string[] Ways = ["haproxy", "nginx", "followers"];

    /// <returns>0: no error; 1: there was one; 2: the command line is not understood.</returns>
    public static async Task<int> Run(string[] arguments)
    {
        var (ways, faults, only) = (Ways, 50, default(FaultKind?));
        var understood = CommandOptions.Read(arguments, Help, (option, value) => option switch
        {
            "--through" => Ways.Contains(value) && (ways = [value]).Length == 1,
            "--faults" => int.TryParse(value, CultureInfo.InvariantCulture, out faults) && faults is > 0 and < 100_000,
            "--only" => (only = Enum.TryParse<FaultKind>(value, ignoreCase: true, out var kind) ? kind : null) is not null,
            _ => false,
        });
        if (!understood)
        {
            return 2;
        }

        var errors = 0;
        foreach (var way in ways)
        {
            errors += await Run(way, faults, only);
        }

        return errors == 0 ? 0 : 1;
    }

    private static async Task<int> Run(string way, int faults, FaultKind? only)
    {
        var folder = Directory.CreateTempSubdirectory("restreplicas-testbed-").FullName;
        var testbed = new Testbed(await Namespaces.TryCreate(members: 3), Disks: null, folder); // those of a testbed are small
        var cluster = new TestCluster(BalancerCampaign.Shape(testbed));
        try
        {
            await cluster.Start();
            await using Balancer? balancer = way switch
            {
                "haproxy" => await HaproxyProcess.Start(cluster),
                "nginx" => await NginxProcess.Start(cluster),
                _ => null,
            };
            IReadOnlyList<string> addresses = balancer is null ? [.. cluster.Nodes.Select(n => n.Url)] : [balancer.Url];
            Console.WriteLine($"Through {way}: {testbed.About}");
            var campaign = new BalancerCampaign(cluster, addresses, Console.WriteLine);
            await campaign.Run(faults, only is { } one ? [one] : BalancerCampaign.Kinds(testbed));
            Console.WriteLine(string.Join('\n', campaign.Lines()));
            return campaign.Errors.Count;
        }
        finally
        {
            await cluster.End(showLogs: false);
        }
    }
}
