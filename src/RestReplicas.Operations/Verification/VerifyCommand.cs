using System.CommandLine;
using RestReplicas.CommandLine.Parsing;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Verification;

/// <summary>The command <c>verify</c> with its options.</summary>
internal static class VerifyCommand
{
    private const string Examples = """
        Examples:
          restreplicas verify --nodes http://127.0.0.1:8081,http://127.0.0.1:8082,http://127.0.0.1:8083
          restreplicas verify --nodes https://n1.example.org,https://n2.example.org --seconds 300 --concurrency 12

        It writes to one new collection, restreplicas-verify-…, and empties it at the end. Restart nodes or cut cables while it
        runs, if you like: the guarantees must still hold. Ctrl-C ends the load early; what was seen is still checked.
        Credentials, sent with every request: RESTREPLICAS_API_KEY (as X-Api-Key), RESTREPLICAS_AUTHORIZATION (as Authorization).
        Exit code: 0 if no guarantee was violated and there is enough evidence, else 1.
        """;

    private static readonly Option<Uri[]> Nodes = CommandOption.Nodes("The nodes' public URLs, preferably all, separated by commas");

    private static readonly Option<int> Seconds =
        CommandOption.Integer("--seconds", "How long clients write and read", "N", 1, 86_400, 30);

    private static readonly Option<int> Seed = CommandOption.Integer(
        "--seed", "Repeats the random choices of an earlier run; the cluster's responses may differ", "S", 0, int.MaxValue, null);

    private static readonly Option<int> Concurrency =
        CommandOption.Integer("--concurrency", "The number of concurrent clients", "N", 1, 256, 6);

    private static readonly Option<int> Keys =
        CommandOption.Integer("--keys", "Documents in use at a time", "N", 1, 10_000, null);

    public static Command Create()
    {
        Nodes.AllowMultipleArgumentsPerToken = true;
        var command = new CommandWithExamples(
            "verify", "Writes to and reads from a running cluster, and checks all responses against the cluster's guarantees.", Examples)
        {
            Nodes, Seconds, Seed, Concurrency, Keys,
        };
        ClusterCredentials.AddOptions(command);
        command.SetAction((parsed, stop) =>
        {
            var concurrency = parsed.GetValue(Concurrency);
            var target = ClusterTarget.Of(parsed, Nodes);
            return new VerifyRun(
                target.Urls,
                TimeSpan.FromSeconds(parsed.GetValue(Seconds)),
                parsed.GetResult(Seed) is null ? Random.Shared.Next() : parsed.GetValue(Seed),
                concurrency,
                parsed.GetResult(Keys) is null ? Math.Max(4, concurrency) : parsed.GetValue(Keys),
                target.Credentials).Run(stop);
        });
        return command;
    }
}
