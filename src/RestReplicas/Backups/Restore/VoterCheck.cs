using Microsoft.Extensions.Logging.Abstractions;
using RestReplicas.Common.Credentials;
using RestReplicas.Configuration.Loading;
using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Replication.Peers.Transport;

namespace RestReplicas.Backups.Restore;

/// <summary>
/// Keeps <c>recover</c> from creating a cluster beside voters that may be running. A copy under another name does not concern them. Its
/// methods throw <see cref="StartupException"/> to refuse.
/// </summary>
internal sealed class VoterCheck(RestoreArguments arguments, Invocation invocation)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(15);

    private bool IsSkipped => arguments.Force || arguments.IsCopy;

    /// <summary>The result of <see cref="Approve"/> if nobody seems to know the node's name; otherwise null.</summary>
    public string? Warning { get; private set; }

    /// <summary>Refuses if the address of a voter accepts a connection, unless that voter only waits for a cluster.</summary>
    public async Task RefuseResponding()
    {
        var others = arguments.Cluster.Voters.Where(voter => !IsSkipped && voter.Key != arguments.Name.Value).ToList();
        var answers = await Task.WhenAll(others.Select(voter => MayHaveCluster(voter.Key, voter.Value)));
        var responding = others.Where((_, i) => answers[i]).Select(voter => $"{voter.Key} ({voter.Value})").ToList();
        if (responding.Count > 0)
        {
            var names = string.Join(" and ", responding);
            var answer = responding.Count == 1 ? "answers" : "answer";
            throw new StartupException($"{names} still {answer}: stop all nodes first. Nothing was changed. (--force recovers anyway.)");
        }
    }

    /// <summary>Checks the settings against the voters in force.</summary>
    public void Approve(IReadOnlyList<Voter> voters)
    {
        RefuseUnknown(voters);
        var name = arguments.Name;
        var isKnown = arguments.Cluster.Voters.ContainsKey(name.Value) || voters.Any(voter => voter.Name == name);
        Warning = isKnown || arguments.IsCopy
            ? null
            : $"Warning: {name} is neither in Cluster:Voters nor a voter of the restored data, so the other nodes will not find it. "
                + "To use this name, add it to Cluster:Voters of all nodes. For another name, recover into an empty directory with --name.";
    }

    /// <summary>Refuses if the address of a voter in force is unknown.</summary>
    private void RefuseUnknown(IReadOnlyList<Voter> voters)
    {
        var unknown = voters
            .Select(voter => voter.Name.Value)
            .Where(name => name != arguments.Name.Value && !arguments.Cluster.Voters.ContainsKey(name))
            .ToList();
        if (unknown.Count == 0 || IsSkipped)
        {
            return;
        }

        var names = string.Join(" and ", unknown);
        var runElsewhere = arguments.Cluster.Voters.Count == 0 && invocation.SettingsFile is { } file
            ? $"run this where the node's appsettings.json is (not in {Path.GetDirectoryName(file)}), or "
            : "";
        var settings = string.Join(' ', unknown.Select(name => $"--Cluster:Voters:{name}=URL"));
        var theyAre = unknown.Count == 1 ? "it is" : "they are";
        throw new StartupException(
            $"The voters in force include {names}, and Cluster:Voters does not say where they are: "
            + $"{runElsewhere}add {settings}, or --force if {theyAre} gone, or if you copy the data to other machines. "
            + "Nothing was changed.");
    }

    private async Task<bool> MayHaveCluster(string name, string address)
    {
        if (!Uri.TryCreate(address, UriKind.Absolute, out var url))
        {
            throw new StartupException($"Cluster:Voters:{name} must be the http URL of that node's peer listener.");
        }

        if (await PeerProbe.Connect(url, ProbeTimeout) != SocketError.Success)
        {
            return false;
        }

        return !arguments.Backups.IsGuarded || await GetStatus(url) is not { Cluster: null };
    }

    private async Task<PeerStatus?> GetStatus(Uri url)
    {
        var node = new NodeOptions { Name = arguments.Name.Value };
        var credentials = new NodeCredentials(arguments.Tls, arguments.Cluster);
        var limits = new ReplicationOptions { ElectionSilence = StatusTimeout }; // also the limit of a TLS handshake
        var log = NullLogger<PeerClient>.Instance;
        using var peers = new PeerClient(node, arguments.Cluster, limits, credentials, TimeProvider.System, log);
        return await peers.GetStatus(url, StatusTimeout, CancellationToken.None);
    }
}
