using Org.BouncyCastle.Utilities.IO;
using Polly;

namespace RestReplicas.Backups.Locations;

/// <summary>
/// The content of a file while it is downloaded. Each read has a time limit, because the server may stop sending. A download that breaks
/// off is continued where it ended; files in a backup location never change.
/// </summary>
/// <param name="resume">Requests the content from an offset on. Returns null if the server cannot do that.</param>
internal sealed class S3Download(Stream content, Func<long, Task<Stream?>> resume, string failure, TimeSpan limit) : BaseInputStream
{
    /// <summary>The retries of one read. A download that makes progress is continued any number of times.</summary>
    private static readonly ResiliencePipeline Retries = new ResiliencePipelineBuilder()
        .AddRetry(new()
        {
            ShouldHandle = new PredicateBuilder().Handle<BrokenOffException>(),
            MaxRetryAttempts = 3,
            Delay = TimeSpan.FromMilliseconds(100),
            BackoffType = DelayBackoffType.Exponential,
        })
        .Build();

    /// <summary>Null after the download has broken off.</summary>
    private Stream? _content = content;
    private long _offset;
    private bool _isDisposed;

    public override int Read(byte[] buffer, int offset, int count)
    {
        try
        {
            return Retries.Execute(() => ReadOnce(buffer, offset, count));
        }
        catch (BrokenOffException)
        {
            throw new IOException(failure);
        }
        catch (IOException e) when (!BackupErrors.IsAboutTheFile(e))
        {
            throw new IOException($"{failure} {e.Message}", e);
        }
    }

    protected override void Dispose(bool disposing)
    {
        _isDisposed = true;
        _content?.Dispose();
        base.Dispose(disposing);
    }

    private int ReadOnce(byte[] buffer, int offset, int count)
    {
        var source = _isDisposed ? null : _content ??= resume(_offset).GetAwaiter().GetResult();
        using var timer = new CancellationTokenSource(limit);
        try
        {
            var read = source?.ReadAsync(buffer, offset, count, timer.Token).GetAwaiter().GetResult() ?? throw new BrokenOffException();
            _offset += read;
            return read;
        }
        catch (Exception e) when (e is IOException or HttpRequestException or OperationCanceledException or ObjectDisposedException)
        {
            source!.Dispose();
            _content = null;
            throw new BrokenOffException();
        }
    }

    private sealed class BrokenOffException : Exception;
}
