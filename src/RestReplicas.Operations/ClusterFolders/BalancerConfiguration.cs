namespace RestReplicas.Operations.ClusterFolders;

/// <summary>Adapts the balancers' files in <c>compose/</c> to a cluster: its nodes, and TLS on both sides.</summary>
internal sealed class BalancerConfiguration(BalancerDescription balancer, Dictionary<string, NodeDescription> nodes, BalancerTimes times)
{
    public const string HaproxyDirectory = "/etc/haproxy";
    public const string NginxDirectory = "/etc/nginx/conf.d";

    private const string ReadinessTimes = """
            # Each check includes a TLS handshake, which must end within "inter". If all checks were late, requests would fail.
            timeout connect 2s
            timeout check 2s
            default-server inter 2s downinter 300ms fall 1 rise 1
        """;

    /// <param name="certifiedName">Returns the name that a node's certificate must have.</param>
    public string ForHaproxy(Func<string, string> certifiedName)
    {
        var port = balancer.Endpoint.Port;
        var address = balancer.UsesIPv6 ? $":::{port} v4v6" : $":{port}";
        var bind = $"{address} ssl crt {HaproxyDirectory}/{FileNames.BalancerCertificate} alpn h2,http/1.1";
        return ComposeTemplate.Load("haproxy.cfg")
            .ReplaceMatches(@"^\.if (.*\n)+?\.endif\n", _ => "") // the parts for several clusters
            .ReplaceMatches(@"^(    #.*\n)?    presetenv .*\n", _ => "") // the empty slots
            .Replace("\nglobal\n", "\nglobal\n    user haproxy\n    group haproxy\n    chroot /var/lib/haproxy\n")
            .Replace($" {BalancerTimes.Defaults.Longest}s\n", $" {times.Longest}s\n")
            .Replace($" int({BalancerTimes.Defaults.Usual}000)", $" int({times.Usual}000)")
            .Replace("\"${RESTREPLICAS_BIND[*]}\"", bind)
            .ReplaceMatches(@"(?<=^defaults nodes .*\n(.+\n)*)    default-server .*", _ => ReadinessTimes)
            .ForNodes(nodes.Keys, (line, name) => HaproxyServer(line, name, certifiedName(name)))
            .Text;
    }

    /// <param name="certifiedName">The name that the certificates of all nodes must have.</param>
    public string ForNginx(string certifiedName)
    {
        var port = balancer.Endpoint.Port;
        var secondListener = balancer.UsesIPv6 ? $"\n    listen [::]:{port} ssl http2;" : "";
        var tls = $"""
            listen {port} ssl http2;{secondListener}
                ssl_protocols TLSv1.2 TLSv1.3;
                ssl_certificate {NginxDirectory}/{FileNames.BalancerCertificate};
                ssl_certificate_key {NginxDirectory}/{FileNames.BalancerCertificate};

                # nginx expects the same name in the certificates of all nodes. It does not look that name up.
                proxy_ssl_name {certifiedName};
                proxy_ssl_verify on;
                proxy_ssl_verify_depth 4;
                proxy_ssl_trusted_certificate {NginxDirectory}/{FileNames.AuthorityCopy};
                proxy_ssl_protocols TLSv1.2 TLSv1.3;

            """;
        return ComposeTemplate.Load("nginx-once.conf.template")
            .Replace("listen ${RESTREPLICAS_BIND};", tls)
            .Replace($" {BalancerTimes.Defaults.Longest}s;", $" {times.Longest}s;")
            .Replace($" {BalancerTimes.Defaults.Usual}s;", $" {times.Usual}s;")
            .Replace("proxy_pass http://", "proxy_pass https://")
            .ForNodes(nodes.Keys, (line, name) => line.Replace("${RESTREPLICAS_N1}", $"{nodes[name].Endpoint}", StringComparison.Ordinal))
            .Text;
    }

    private string HaproxyServer(string line, string name, string certifiedName)
    {
        // Always set the name explicitly, because HAProxy verifies the certificate against any name that it sends.
        var tls = $"ssl verify required ca-file {HaproxyDirectory}/{FileNames.AuthorityCopy} "
            + $"verifyhost {certifiedName} sni str({certifiedName}) check-sni {certifiedName}";

        // Let HAProxy start even if a host name does not resolve.
        var lookup = IPAddress.TryParse(nodes[name].Endpoint.Host, out _) ? "" : " init-addr libc,none";
        return new StringBuilder(line)
            .Replace("server held1 ", $"server held:{name} ")
            .Replace("server n1 ", $"server {name} ")
            .Replace("/n1", $"/{name}")
            .Replace("\"${RESTREPLICAS_N1[*]}\"", $"{nodes[name].Endpoint} {tls}{lookup}")
            .ToString();
    }
}
