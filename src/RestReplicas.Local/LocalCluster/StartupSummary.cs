using RestReplicas.Operations.Common;
using Spectre.Console;

namespace RestReplicas.Local.LocalCluster;

/// <summary>Prints the addresses, and commands to try: without formatting, so that they are not wrapped and can be pasted.</summary>
internal static class StartupSummary
{
    public static void Print(StartOptions options, LocalRedis lease, IReadOnlyList<RunningCluster> clusters)
    {
        var isAlone = clusters.Count == 1;
        string[] columns = isAlone
            ? ["replica", "for clients", "for peers", "process", ""]
            : ["cluster", "replica", "for clients", "process", ""];
        var table = new Table().Border(TableBorder.Rounded).AddColumns(columns);
        foreach (var cluster in clusters)
        {
            foreach (var replica in cluster.Replicas)
            {
                var member = replica.Member;
                var process = $"{replica.ProcessId}";
                var role = member == cluster.Leader ? "leads" : "";
                string[] row = isAlone
                    ? [member.Name, member.Url, member.PeerUrl, process, role]
                    : [cluster.Plan.Name, member.Name, member.Url, process, role];
                table.AddRow(row);
            }
        }

        AnsiConsole.Write(table);
        Console.WriteLine($"""
            Redis: {lease.Description}.
            Data and logs: {options.Data}

            {(clusters is [var single] ? ToTry(single) : ToTry(clusters))}
            Ctrl-C stops everything.

            """);
    }

    private static string ToTry(RunningCluster cluster)
    {
        var shell = ShellSyntax.Current;
        var leader = cluster.Leader!;
        var follower = cluster.Plan.Members.FirstOrDefault(m => m != leader) ?? leader;
        var other = cluster.Plan.Members.LastOrDefault(m => m != leader) ?? leader;
        var leading = cluster.Replicas.Single(r => r.Member == leader);
        return $$"""
            {{leader.Name}} leads ({{leader.Url}}). Try, in {{shell.OtherTerminal}}:

            Send a write to a follower. It reaches the leader:
              {{shell.Put($"{follower.Url}/v1/books/edda", """{"title":"Edda"}""")}}
            Read from another replica. The headers show how stale it may be:
              {{shell.Curl}} -i {{other.Url}}/v1/books/edda
            A linearizable read returns the newest version, from any replica:
              {{shell.Curl}} -i '{{follower.Url}}/v1/books/edda?consistency=linearizable'
            Show the state of the cluster:
              {{shell.Curl}} {{leader.Url}}/cluster
            See what happens when the leader dies, and starts again:
              {{shell.Kill(leading.ProcessId)}}
              {{StartCommand.LineFor(leader)}}

            The state of the cluster, in a browser: {{leader.Url}}
            All requests, to try in a browser: {{leader.Url}}/swagger
            """;
    }

    private static string ToTry(IReadOnlyList<RunningCluster> clusters)
    {
        var shell = ShellSyntax.Current;
        var first = clusters[0].Plan.Members[0].Url;
        var second = clusters[1].Plan.Members[0].Url;
        return $$"""
            Each cluster has a leader and collections of its own. Try, in {{shell.OtherTerminal}}:

            Store customers in one cluster, and orders in another:
              {{shell.Put($"{first}/v1/customers/egill", """{"name":"Egill"}""")}}
              {{shell.Put($"{second}/v1/orders/1", """{"customer":"egill"}""")}}
            Show the leaders. Within minutes, they move to nodes with different names, which stand for different machines:
              {{shell.Curl}} {{first}}/cluster

            One address for all, from HAProxy: docs/operate/load-balancing.md, "Several clusters".

            The state of the clusters, in a browser: {{first}}
            """;
    }
}
