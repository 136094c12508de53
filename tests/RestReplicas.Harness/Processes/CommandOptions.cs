namespace RestReplicas.Harness.Processes;

internal static class CommandOptions
{
    /// <summary>Passes each option with its value to <paramref name="take"/>, and prints the help if that does not understand one.</summary>
    public static bool Read(string[] arguments, string help, Func<string, string, bool> take)
    {
        var understood = arguments.Chunk(2).All(pair => take(pair[0], pair.ElementAtOrDefault(1) ?? ""));
        Console.Write(understood ? "" : $"{help}\n");
        return understood;
    }
}
