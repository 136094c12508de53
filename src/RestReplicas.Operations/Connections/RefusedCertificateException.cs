using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace RestReplicas.Operations.Connections;

/// <summary>Says in fields why a server's certificate is refused. .NET says so only in a message, which differs between runtimes.</summary>
internal sealed class RefusedCertificateException(SslPolicyErrors errors, X509ChainStatusFlags chain)
    : AuthenticationException($"The certificate is not valid: {errors}, {chain}.")
{
    public bool IsOutOfDate => chain.HasFlag(X509ChainStatusFlags.NotTimeValid);

    public bool IsUntrusted => errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors);

    public bool IsForOtherName => errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch);

    /// <summary>A <see cref="RemoteCertificateValidationCallback"/> that accepts what .NET accepts, and otherwise throws.</summary>
    public static bool ThrowIfInvalid(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        var status = (chain?.ChainStatus ?? []).Aggregate(X509ChainStatusFlags.NoError, (all, one) => all | one.Status);
        return errors == SslPolicyErrors.None ? true : throw new RefusedCertificateException(errors, status);
    }

    /// <summary>Returns the refusal among the causes of an error; null if there is none.</summary>
    public static RefusedCertificateException? FindIn(Exception? error) =>
        error is null ? null : error as RefusedCertificateException ?? FindIn(error.InnerException);
}
