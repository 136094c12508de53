namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>Files of the folder <c>compose</c>, as docker-compose reads them.</summary>
internal static partial class ComposeFile
{
    /// <summary>The environment of each service.</summary>
    public static async Task<Dictionary<string, Dictionary<string, string>>> Read(params string[] names)
    {
        var files = names.SelectMany(name => new[] { "-f", Path.Combine(Programs.Repository, "compose", name) });
        var config = await Cli.Output([Needs.Program("docker-compose"), .. files, "config"]);
        var services = new Dictionary<string, Dictionary<string, string>>();
        var (service, last) = (new Dictionary<string, string>(), "");
        foreach (var line in config.Split('\n').TakeWhile(line => line != "volumes:")) // services stand above them, and volumes have their names
        {
            if (Service().Match(line) is { Success: true } name)
            {
                services[name.Groups[1].Value] = service = [];
            }
            else if (Variable().Match(line) is { Success: true } variable)
            {
                last = variable.Groups[1].Value;
                service[last] = variable.Groups[2].Value;
            }
            else if (line.StartsWith("        ", StringComparison.Ordinal) && service.TryGetValue(last, out var begun))
            {
                service[last] = $"{begun} {line.Trim()}"; // a long value, in several lines
            }
        }

        return services;
    }

    [GeneratedRegex(@"^  ([\w-]+):$")]
    private static partial Regex Service();

    [GeneratedRegex(@"^      ([A-Za-z][\w-]+): (.+)$")]
    private static partial Regex Variable();
}
