namespace RestReplicas.Cluster.Tests.Large;

/// <summary><c>dotnet run -c Release --project tests/RestReplicas.Cluster.Tests -- large</c>: large steps on limited disks.</summary>
internal static class LargeCommand
{
    public const string Name = "large";

    private const string Help = """
        large [--thousands N]
          --thousands  thousands of orders, 200 to 10000 (default 10000, which needs about 60 GB). The campaign needs root.
        """;

    /// <returns>0: users noticed no step; 1: they did; 2: the campaign cannot run.</returns>
    public static async Task<int> Run(string[] arguments)
    {
        var thousands = 10_000;
        var isUnderstood = CommandOptions.Read(arguments, Help, (option, value) => option == "--thousands"
            && int.TryParse(value, CultureInfo.InvariantCulture, out thousands) && thousands is >= 200 and <= 10_000);
        if (!isUnderstood || LimitedDisk.Obstacle is not null)
        {
            Console.WriteLine(LimitedDisk.Obstacle);
            return 2;
        }

        await using var cluster = new LargeCluster();
        await cluster.Start();
        return await new LargeCampaign(cluster, new Orders(cluster.Nodes, 1000 * thousands)).Run() ? 0 : 1;
    }
}
