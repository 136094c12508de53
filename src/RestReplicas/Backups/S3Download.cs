using Org.BouncyCastle.Utilities.IO;

namespace RestReplicas.Backups;

/// <summary>The content of a backup while it is downloaded. Each read has a time limit, because the server may stop sending.</summary>
internal sealed class S3Download(Stream source, string failure, TimeSpan limit) : BaseInputStream
{
    public override int Read(byte[] buffer, int offset, int count)
    {
        using var timer = new CancellationTokenSource(limit);
        try
        {
            return source.ReadAsync(buffer, offset, count, timer.Token).GetAwaiter().GetResult();
        }
        catch (Exception e) when (e is IOException or HttpRequestException or OperationCanceledException or ObjectDisposedException)
        {
            // The source is disposed if it is read again after a failure.
            throw new IOException(failure);
        }
    }

    protected override void Dispose(bool disposing)
    {
        source.Dispose();
        base.Dispose(disposing);
    }
}
