using StackExchange.Redis;

namespace RestReplicas.Configuration;

/// <summary>Reads an entry of <c>Lease:Redis</c>, and sets the client library's options for that server.</summary>
internal static partial class RedisSettings
{
    private const string NoAddress =
        "is not a StackExchange.Redis configuration string with an address, nor redis://user:password@host:6379/0.";

    /// <summary>
    /// The timeout of a connection attempt, and the delay between two: long, so that a busy machine does not cause reconnects.
    /// </summary>
    private const int ConnectMilliseconds = 1000;

    /// <summary>
    /// The timeout of calls that block a thread. It is short, because requests need the threads. Only RedLock.net makes such calls, to
    /// renew the lease. This node renews the lease more often itself, so a call that is canceled early does no harm.
    /// </summary>
    private const int BlockingMilliseconds = 50;

    /// <summary>The interval at which the client library checks timeouts and reconnects.</summary>
    private static readonly TimeSpan Heartbeat = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Returns the end of a sentence that begins with the setting's name; null if the entry is valid. Does not repeat the entry.
    /// </summary>
    public static string? FindError(string? configuration)
    {
        var error = FindErrorInParts(configuration);
        return error is not null && UrlWithQuery().IsMatch(configuration ?? "")
            ? "is a URL with a query. Leave out the '?' and what follows: redis://user:password@host:6379/0, or rediss:// for TLS. "
                + "Options of StackExchange.Redis can follow after commas."
            : error;
    }

    private static string? FindErrorInParts(string? configuration)
    {
        try
        {
            var options = Parse(configuration ?? "");
            if (options.EndPoints.Count == 0 || options.EndPoints.Any(IsPartOfUrl))
            {
                return NoAddress;
            }

            if (options.EndPoints.Count > 1 && options.ServiceName is null)
            {
                return "names several servers. Give each an entry of its own, Lease:Redis:1 and so on. "
                    + "Commas separate the parts of an entry, so a password cannot contain one.";
            }

            return null;
        }
        catch (ArgumentException)
        {
            return NoAddress;
        }
    }

    /// <param name="limit">The timeout of every call.</param>
    public static ConfigurationOptions Read(string configuration, TimeSpan limit)
    {
        var options = Parse(configuration);
        options.SetDefaultPorts();
        options.AbortOnConnectFail = false;
        options.ConnectRetry = 1;
        options.ConnectTimeout = ConnectMilliseconds;
        options.ReconnectRetryPolicy = new LinearRetry(ConnectMilliseconds);
        options.AsyncTimeout = (int)limit.TotalMilliseconds;
        options.SyncTimeout = BlockingMilliseconds;
        options.HeartbeatInterval = Heartbeat;

        // Resolve names when connecting. Otherwise the library resolves them before it connects, and allows only SyncTimeout for that.
        options.ResolveDns = false;

        // With 'sslProtocols', the library asks the authority for revoked certificates. That fails in a network without Internet access, so
        // it is done only on request.
        options.CheckCertificateRevocation &= configuration.Contains("checkCertificateRevocation", StringComparison.OrdinalIgnoreCase);

        // Do not queue calls for an unreachable server: it could grant a lease later that nobody waits for.
        options.BacklogPolicy = BacklogPolicy.FailFast;

        // Turn off the search for a master among replicas: the servers here are independent.
        options.TieBreaker = options.ConfigurationChannel = "";
        return options;
    }

    /// <summary>The address without the password that the configuration may contain.</summary>
    public static string Address(ConfigurationOptions options) =>
        string.Join(',', options.EndPoints).Replace("Unspecified/", "", StringComparison.Ordinal);

    private static bool IsPartOfUrl(EndPoint server) => server is DnsEndPoint named && named.Host.AsSpan().ContainsAny('@', '/');

    /// <summary>Parses a URL, which the client library would treat as a host name, or a configuration string.</summary>
    private static ConfigurationOptions Parse(string configuration)
    {
        if (Url().Match(configuration) is not { Success: true, Groups: var parts })
        {
            return ConfigurationOptions.Parse(configuration);
        }

        var options = ConfigurationOptions.Parse(parts["server"].Value + parts["options"]);
        options.SetDefaultPorts(); // before TLS is turned on, because the library has another default port for TLS
        options.Ssl |= parts["tls"].Length > 0;
        if (parts["user"].Length > 0)
        {
            options.User = Uri.UnescapeDataString(parts["user"].Value);
        }

        if (parts["password"].Success)
        {
            options.Password = Uri.UnescapeDataString(parts["password"].Value);
        }

        if (parts["database"].Length > 0)
        {
            options.DefaultDatabase = int.Parse(parts["database"].ValueSpan, CultureInfo.InvariantCulture);
        }

        return options;
    }

    /// <summary>A URL as redis-cli reads it: a single value before the host is the password. Options may follow.</summary>
    [GeneratedRegex(
        @"\A(redis|valkey)(?<tls>s?)://(((?<user>[^:,]*):)?(?<password>[^,]*)@)?"
        + @"(?<server>[^,/@]+)(/(?<database>[0-9]{0,9}))?(?<options>,.*)?\z",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase)]
    private static partial Regex Url();

    [GeneratedRegex(@"\A\w+://[^,]*\?[^@]*\z")]
    private static partial Regex UrlWithQuery();
}
