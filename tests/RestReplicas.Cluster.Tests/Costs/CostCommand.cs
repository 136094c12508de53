namespace RestReplicas.Cluster.Tests.Costs;

/// <summary><c>dotnet run -c Release --project tests/RestReplicas.Cluster.Tests -- costs</c>: what one client can cost the others.</summary>
internal static class CostCommand
{
    public const string Name = "costs";

    private static readonly IReadOnlyList<CostlyClient> All =
    [
        .. SendingClients.All, .. ReadingClients.All, .. QueryingClients.All, .. ConstraintClients.All, .. StepClients.All,
        ScanningClient.Create(),
    ];

    private static readonly string Help = $"""
        costs [--seconds N] [--only NAME,NAME] [--program RestReplicas.dll]
          --seconds  how long each load lasts, 1 to 600 (default 10)
          --program  another build, to compare with
          {string.Join(", ", All.Select(client => client.Name))}
        """;

    /// <returns>0: in every row the leader stayed and no node ended; 1: not so; 2: the command line is not understood.</returns>
    public static async Task<int> Run(string[] arguments)
    {
        var (seconds, program, chosen) = (10, Programs.Replica, All);
        var understood = CommandOptions.Read(arguments, Help, (option, value) => option switch
        {
            "--seconds" => int.TryParse(value, CultureInfo.InvariantCulture, out seconds) && seconds is >= 1 and <= 600,
            "--only" => (chosen = [.. All.Where(client => value.Split(',').Contains(client.Name))]).Count == value.Split(',').Length,
            "--program" => File.Exists(program = Path.GetFullPath(value)),
            _ => false,
        });
        if (!understood)
        {
            return 2;
        }

        Console.WriteLine($"{program}, heap limited to {CostRun.HeapBytes >> 20} MiB, {seconds} s each, {CostRun.Writers} ordinary clients beside it");
        Console.WriteLine(
            "| load | longest write of the others | longest read by id | writes | failed tries | leader | most memory of a node "
            + "| largest WAL |");
        Console.WriteLine("| --- | --- | --- | --- | --- | --- | --- | --- |");
        var good = true;
        foreach (var client in chosen)
        {
            var result = await CostRun.Of(client, program, TimeSpan.FromSeconds(seconds));
            good &= result.IsGood;
            Console.WriteLine(result);
        }

        foreach (var report in chosen.Select(client => client.Report).OfType<Func<string>>())
        {
            Console.WriteLine($"\n{report()}");
        }

        return good ? 0 : 1;
    }
}
