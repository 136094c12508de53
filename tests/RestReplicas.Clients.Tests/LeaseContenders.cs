namespace RestReplicas.Clients.Tests;

/// <summary>Follows the output of programs that contend for one lease: <c>leading.mjs</c> and <c>LeaseHolder</c>.</summary>
internal static class LeaseContenders
{
    /// <summary>Freezes an instance until the other one leads. When it runs again, its next write must be refused.</summary>
    public static async Task FreezeUntilReplaced(ChildProcess frozen, ChildProcess other, Func<Task> meanwhile)
    {
        frozen.Freeze();
        var tenure = Tenure(frozen);
        await meanwhile();
        await TakesOver(other, from: frozen);
        frozen.Thaw();
        await Eventually.Holds(() => frozen.Output.Contains($"fenced {tenure}"), () => $"{tenure} is fenced:\n{Tail(frozen)}");
    }

    public static Task TakesOver(ChildProcess next, ChildProcess from) =>
        Eventually.Holds(() => Tenure(next) > Tenure(from), () => $"the next instance leads. It printed:\n{Tail(next)}");

    /// <summary>Returns the log index at which the instance last acquired a lease under which it wrote; 0 if it never did.</summary>
    public static long Tenure(ChildProcess instance)
    {
        var line = instance.Output.LastOrDefault(line => line.StartsWith("wrote ", StringComparison.Ordinal));
        return line is null ? 0 : long.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture);
    }

    /// <summary>Checks in the whole log that each write has the token of the last acquisition before it.</summary>
    /// <returns>The number of tenures that have written.</returns>
    public static async Task<int> CheckTenures(string nodes) =>
        int.Parse(await JavaScript.InNode("leading.mjs", "check", nodes), CultureInfo.InvariantCulture);

    private static string Tail(ChildProcess instance) => string.Join('\n', instance.Output.TakeLast(20));
}
