using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using RestReplicas.Backups.Encryption;
using RestReplicas.Common;

namespace RestReplicas.Backups.Locations;

/// <summary>Connects Amazon's library to any server with the S3 protocol, using nothing but this node's settings.</summary>
internal static class S3Client
{
    /// <summary>
    /// The time limit of one attempt, until the response begins. <see cref="S3Store"/> limits the whole request, including the library's
    /// retries.
    /// </summary>
    private static readonly TimeSpan TryTimeout = TimeSpan.FromMinutes(10);

    /// <summary>Without this, the library also reads the profiles in the user's home folder.</summary>
    static S3Client() => AWSConfigs.AWSProfilesLocation = Path.Combine(AppContext.BaseDirectory, "no profiles");

    public static AmazonS3Client Connect(BackupOptions options)
    {
        if (options.S3AccessKey is null || options.S3SecretFile is null)
        {
            throw new StartupException("Backups:S3AccessKey and Backups:S3SecretFile are required for s3://.");
        }

        var credentials = new BasicAWSCredentials(options.S3AccessKey, SecretFile.Read("Backups:S3SecretFile", options.S3SecretFile));
        var client = new AmazonS3Client(credentials, Configure(options));
        client.AfterResponseEvent += (_, answer) => RefusePage((WebServiceResponseEventArgs)answer);
        return client;
    }

    public static AmazonS3Config Configure(BackupOptions options)
    {
        var config = new AmazonS3Config
        {
            AuthenticationRegion = options.S3Region,
            ForcePathStyle = options.S3PathStyle,
            HttpClientFactory = new Connections(),

            // Ignores environment variables that name another server, or a mode in which the library asks the machine's cloud for its
            // region.
            IgnoreConfiguredEndpointUrls = true,
            DefaultConfigurationMode = DefaultConfigurationMode.Standard,

            // Many servers support no checksums except Content-MD5 and the one in the signature.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        if (options.S3Endpoint is null)
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(options.S3Region);
        }
        else
        {
            config.ServiceURL = options.S3Endpoint;

            // Only Amazon's own addresses support FIPS and dual-stack endpoints, so environment variables that turn these on are ignored.
            config.UseFIPSEndpoint = false;
            config.UseDualstackEndpoint = false;
        }

        return config;
    }

    /// <summary>Throws if the response is a web page, which the library would treat as an empty response.</summary>
    private static void RefusePage(WebServiceResponseEventArgs answer)
    {
        var headers = answer.ResponseHeaders;
        var isHtml = headers.TryGetValue("Content-Type", out var type) && type.Contains("html", StringComparison.OrdinalIgnoreCase);
        var isEmpty = headers.TryGetValue("Content-Length", out var length) && length == "0";
        if (isHtml && !isEmpty)
        {
            throw new InvalidDataException(S3Failure.Page);
        }
    }

    private sealed class Connections : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig)
        {
            var handler = new SocketsHttpHandler { AllowAutoRedirect = false, ConnectCallback = HostNames.Connect };
            return new HttpClient(handler) { Timeout = TryTimeout };
        }
    }
}
