using System.CommandLine;
using RestReplicas.Operations.ClusterFolders;

namespace RestReplicas.Operations.Administration;

/// <summary>The option of <c>cluster init</c> and <c>cluster renew</c>.</summary>
internal static class BalancerOption
{
    public static readonly Option<string> Option = new("--balancer")
    {
        Description = "A load balancer: the host that clients use, and its machines' IP addresses or networks, with commas",
        HelpName = "HOST[:PORT]=IP",
    };

    public static BalancerDescription? Read(ParseResult parsed) =>
        parsed.GetValue(Option) is { } text ? BalancerDescription.Parse(text) : null;
}
