namespace RestReplicas.Protocol.Tests.Scenarios;

/// <summary>
/// The text of a scenario. Lines that begin with # and blank lines are comments. A command is one line; what comes of
/// it stands under <c>----</c> up to the next blank line, and is absent if nothing does.
/// </summary>
internal static class Script
{
    /// <summary>The same scenario with what really comes of every command.</summary>
    public static string Execute(string text)
    {
        var cluster = new ScenarioCluster();
        List<string> told = [];
        var (inOutput, afterOutput) = (false, false);
        foreach (var line in text.TrimEnd().Split('\n'))
        {
            if (line.Length == 0)
            {
                (inOutput, afterOutput) = (false, false);
                told.Add(line);
            }
            else if (line == "----")
            {
                inOutput = true;
            }
            else if (!inOutput)
            {
                if (afterOutput)
                {
                    // Only a blank line ends an output, so that a command can never be taken for one.
                    told.Add("");
                }

                afterOutput = false;
                told.Add(line);
                if (!line.StartsWith('#') && cluster.Execute(line) is { Count: > 0 } output)
                {
                    told.Add("----");
                    told.AddRange(output);
                    afterOutput = true;
                }
            }
        }

        return string.Join('\n', told) + "\n";
    }
}
