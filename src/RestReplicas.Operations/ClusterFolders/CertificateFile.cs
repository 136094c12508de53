using System.Security.Cryptography.X509Certificates;

namespace RestReplicas.Operations.ClusterFolders;

internal static class CertificateFile
{
    /// <summary>Returns the first certificate of a PEM file; null if there is none that can be read.</summary>
    public static X509Certificate2? Read(string path)
    {
        try
        {
            return X509Certificate2.CreateFromPem(File.ReadAllText(path));
        }
        catch (Exception e) when (e is IOException or CryptographicException)
        {
            return null;
        }
    }
}
