using RestReplicas.Api.Cluster;
using RestReplicas.Api.Hosting;
using RestReplicas.Operations.ClusterFolders;

namespace RestReplicas.Operations.Administration;

/// <summary>The part of <see cref="FolderCheck"/> that is about the load balancer.</summary>
internal static class BalancerCheck
{
    private const string CurrentReadsAdvice =
        "Through the balancer, a read may miss a write that was just acknowledged. Add "
        + "\"Reads\": { \"Current\": true } to Settings in cluster.json, and run 'cluster deploy'. "
        + "To keep the quicker reads without this note, set it to false.";

    public static async Task<List<CheckResult>> Run(ClusterDescription description, CancellationToken stop)
    {
        var results = new List<CheckResult>();
        if (description is { Balancer: not null, HasChosenReads: false })
        {
            results.Add(FolderCheck.Folder.Result(CheckStates.Note, CurrentReadsAdvice));
        }

        if (description.Balancer?.Endpoint.PublicUrl is { } url && await CheckCertificate(url, stop) is { } ofBalancer)
        {
            results.Add(ofBalancer);
        }

        return results;
    }

    /// <summary>Warns before the balancer's certificate expires. No node sees that certificate, so no node can warn.</summary>
    private static async Task<CheckResult?> CheckCertificate(string url, CancellationToken stop)
    {
        if (await CertificateProbe.ReadValidity(new Uri(url), stop) is not var (start, end))
        {
            var detail = $"The balancer does not answer at {url}, so its certificate was not checked.";
            return FolderCheck.Folder.Result(CheckStates.Unknown, detail);
        }

        var warning = $"The certificate of the balancer at {url} is valid only until {end:yyyy-MM-dd}. "
            + "Run 'cluster renew', or renew your own certificate. Then install the balancer's files again.";
        return CredentialMonitor.EndsSoon(end, end - start) ? FolderCheck.Folder.Warning(warning) : null;
    }
}
