using RestReplicas.Api.Cluster;

namespace RestReplicas.Operations.Administration;

/// <summary>Prints the checks at the end of <c>cluster status</c> and <c>cluster deploy</c>. Only warnings begin with a dash.</summary>
internal static class CheckReport
{
    /// <param name="tolerates">The number of voters that may still fail.</param>
    public static void Print(IReadOnlyList<CheckResult> checks, int tolerates, TextWriter output)
    {
        var byState = checks.Where(check => check.Topic != Topics.NoStatus).ToLookup(check => check.State);
        List<CheckResult> unknown = [.. byState[CheckStates.Unknown], .. byState[CheckStates.Pending]];
        PrintNames("Checks that hold", byState[CheckStates.Ok]);
        PrintNames("Not configured", byState[CheckStates.Off]);
        PrintNames("Checks that fail", byState[CheckStates.Warning]);
        PrintDetails("Could not tell", unknown);
        PrintDetails("Note", byState[CheckStates.Note]);
        if (byState.Contains(CheckStates.Warning))
        {
            output.WriteLine("\nWarnings:");
            output.WriteLine(string.Join('\n', byState[CheckStates.Warning].Select(warning => Printable.Of($"- {warning}"))));
            return;
        }

        var extent = unknown.Count > 0 ? ", as far as it was compared" : "";
        var notes = byState.Contains(CheckStates.Note) ? $", but see the note on {NamesOf(byState[CheckStates.Note])}" : "";
        var condition = unknown.Exists(check => check.Name == Check.PeerPorts.Name) ? ", if the others reach each other" : "";
        output.WriteLine($"All is well{extent}{notes}. Of the voters, {tolerates} may fail{(tolerates > 0 ? condition : "")}.");

        void PrintNames(string label, IEnumerable<CheckResult> results)
        {
            if (NamesOf(results) is { Length: > 0 } names)
            {
                output.WriteLine($"{label}: {names}.");
            }
        }

        void PrintDetails(string label, IEnumerable<CheckResult> results)
        {
            foreach (var same in results.GroupBy(result => result.ToString()))
            {
                output.WriteLine(Printable.Of($"{label} ({NamesOf(same)}): {same.Key}"));
            }
        }
    }

    private static string NamesOf(IEnumerable<CheckResult> results) => string.Join(", ", results.Select(result => result.Name).Distinct());
}
