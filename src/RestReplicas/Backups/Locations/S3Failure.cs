using System.Security.Authentication;
using Amazon.Runtime;
using RestReplicas.Common;

namespace RestReplicas.Backups.Locations;

/// <summary>
/// Says what a failed request means, and what to do. Some servers repeat the request in their response, with the access key and its
/// signature. So messages contain nothing of a response but its status and its error code, and the code only if it is a single word.
/// </summary>
internal static partial class S3Failure
{
    public const string Page =
        "answers with a web page. Open its URL on this machine: the network may require a sign-in, or a proxy may be answering.";

    public static string Describe(Exception error, string accessKey)
    {
        for (var cause = error; cause is not null; cause = cause.InnerException)
        {
            if (OutboundProxy.DescribeRefusal(cause) is { } refusal)
            {
                return $"cannot be reached: {refusal}.";
            }

            if (cause is SocketException or AuthenticationException or TimeoutException)
            {
                var reason = cause is AuthenticationException ? cause.GetBaseException() : cause; // .NET 11 wraps it
                return $"does not answer: {reason.Message.TrimEnd('.')}. "
                    + "Check Backups:S3Endpoint, and the network route from this machine.";
            }
        }

        return error switch
        {
            InvalidDataException { Message: Page } => Page,
            AmazonServiceException answer when IsFull(answer) =>
                $"answers {(int)answer.StatusCode}: it has no space, or a quota is used up. "
                + "Free some, raise the quota, or lower Backups:Keep and restart a node.",
            AmazonServiceException { StatusCode: > 0 } answer =>
                $"answers {(int)answer.StatusCode} {Explain(answer.ErrorCode ?? "", accessKey)}",
            AmazonClientException { InnerException: null } =>
                "cannot be asked: Backups:S3Region and the AWS_ variables of this machine do not fit together. Set Backups:S3Endpoint.",
            _ => "does not answer: the connection broke off. Check the network route from this machine.",
        };
    }

    /// <summary>Whether the server has no space, or a quota is used up. Ceph answers a quota with 403, and MinIO with 400.</summary>
    public static bool IsFull(Exception error) => error
        is AmazonServiceException { StatusCode: HttpStatusCode.InsufficientStorage }
        or AmazonServiceException { ErrorCode: "QuotaExceeded" or "XMinioStorageFull" or "XMinioAdminBucketQuotaExceeded" };

    /// <summary>Whether the object does not exist. Any other 404 is about the bucket, or comes from a proxy.</summary>
    public static bool IsMissing(Exception error) => error is AmazonServiceException { ErrorCode: "NoSuchKey" };

    /// <summary>Whether the server refuses one object. With wrong credentials or a wrong clock, it refuses every request.</summary>
    public static bool IsRefused(Exception error) => error
        is AmazonServiceException { ErrorCode: "InvalidObjectState" }
        or AmazonServiceException
        {
            StatusCode: HttpStatusCode.Forbidden,
            ErrorCode: not ("InvalidAccessKeyId" or "SignatureDoesNotMatch" or "RequestTimeTooSkewed"),
        };

    private static string Explain(string code, string accessKey) => code switch
    {
        "AccessDenied" => $"{code}. Allow its access key to list, read, write and delete there.",
        "InvalidAccessKeyId" => $"{code}. Correct Backups:S3AccessKey.",
        "SignatureDoesNotMatch" => $"{code}. Correct the secret in Backups:S3SecretFile.",
        "NoSuchBucket" => $"{code}. Create the bucket, or correct Backups:To.",
        "RequestTimeTooSkewed" => $"{code}. Set this machine's clock.",
        "AuthorizationHeaderMalformed" or "PermanentRedirect" or "IllegalLocationConstraintException" =>
            $"{code}. Set Backups:S3Region to the region of the bucket.",
        "SecondLevelDomainForbidden" or "PathStyleDomainForbidden" or "VirtualHostDomainRequired" =>
            $"{code}. Set Backups:S3PathStyle to false.",
        "InvalidObjectState" => $"{code}. The file was moved to an archive: restore it from the archive first.",
        _ when CanBeShown(code, accessKey) => $"{code}. Its documentation and its log say what that means.",
        _ => "and no code of S3's protocol. Check Backups:S3Endpoint, and whether a proxy answers in its place.",
    };

    /// <summary>Whether an unknown error code is a single word that reveals nothing of the access key.</summary>
    private static bool CanBeShown(string code, string accessKey) =>
        Word().IsMatch(code)
        && !code.Contains(accessKey, StringComparison.OrdinalIgnoreCase)
        && !accessKey.Contains(code, StringComparison.OrdinalIgnoreCase);

    [GeneratedRegex(@"\A[A-Za-z]{2,60}\z")]
    private static partial Regex Word();
}
