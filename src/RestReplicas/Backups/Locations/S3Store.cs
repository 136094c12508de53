using System.Runtime.CompilerServices;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Org.BouncyCastle.Crypto.Digests;
using RestReplicas.Backups.Planning;
using RestReplicas.Common;

namespace RestReplicas.Backups.Locations;

/// <summary>
/// Stores backups in a bucket of any server with the S3 protocol. Sends them in parts, each with a checksum, so that the server refuses
/// parts that arrive damaged.
/// </summary>
internal sealed class S3Store : IBackupStore
{
    /// <summary>The maximum number of parts of a backup. Some servers accept no more; Amazon's accepts ten times as many.</summary>
    private const int MaxParts = 1000;

    private readonly string _server;
    private readonly string _accessKey;
    private readonly string _bucket;
    private readonly string _prefix;
    private readonly AmazonS3Client _client;

    public S3Store(string location, BackupOptions options)
    {
        var parts = location[BackupOptions.S3Scheme.Length..].Split('/', 2);
        var folder = parts.Length > 1 ? parts[1].Trim('/') : "";
        _server = options.S3Endpoint ?? $"Amazon S3 in {options.S3Region}";
        _accessKey = options.S3AccessKey ?? "";
        _bucket = parts[0];
        _prefix = folder.Length > 0 ? $"{folder}/" : "";
        _client = S3Client.Connect(options);
    }

    /// <summary>The size of all parts but the last. At least 5 MiB, unless there is only one.</summary>
    internal long PartBytes { get; set; } = 32L << 20;

    /// <summary>The time limit of a request that sends no part of a backup, and of each read of a download.</summary>
    internal TimeSpan AnswerTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>The time limit of a request that sends a part, or joins all parts, including the library's retries.</summary>
    internal TimeSpan PartTimeout { get; set; } = TimeSpan.FromMinutes(30);

    public async Task<IReadOnlyList<StoredBackup>> List(string cluster, CancellationToken cancellation)
    {
        var backups = new List<StoredBackup>();
        foreach (var found in await ListObjects(KeyOf($"{cluster}-"), startAfter: null, cancellation))
        {
            if (NameOf(found.Key, cluster) is { } name)
            {
                backups.Add(new StoredBackup(name, found.Stored ?? name.At));
            }
        }

        return backups;
    }

    public async Task Add(BackupName name, string file, CancellationToken cancellation)
    {
        var begun = new InitiateMultipartUploadRequest { BucketName = _bucket, Key = KeyOf(name) };
        var upload = (await Ask(brief => _client.InitiateMultipartUploadAsync(begun, brief), cancellation)).UploadId;
        try
        {
            var tags = await SendParts(name, upload, file, cancellation);
            var whole = new CompleteMultipartUploadRequest { BucketName = _bucket, Key = KeyOf(name), UploadId = upload, PartETags = tags };
            await Ask(limited => _client.CompleteMultipartUploadAsync(whole, limited), cancellation, PartTimeout);
        }
        catch
        {
            await Abort(KeyOf(name), upload);
            throw;
        }
    }

    public Task AddSmall(string name, byte[] content, CancellationToken cancellation) => Ask(
        limited => _client.PutObjectAsync(
            new PutObjectRequest
            {
                BucketName = _bucket,
                Key = KeyOf(name),
                InputStream = new MemoryStream(content),
                MD5Digest = Digest(new MemoryStream(content), content.Length),
                DisablePayloadSigning = false,
                UseChunkEncoding = false,
            },
            limited),
        cancellation,
        AnswerTimeout * 4);

    public async IAsyncEnumerable<string> ListFolder(string folder, string after, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var startAfter = string.CompareOrdinal(after, folder) > 0 ? KeyOf(after) : null;
        var names = (await ListObjects(KeyOf(folder), startAfter, cancellation))
            .Select(found => found.Key[_prefix.Length..])
            .Where(name => string.CompareOrdinal(name, after) > 0 && !name.EndsWith('/')); // consoles and gateways list folders as objects
        foreach (var name in names.Order(StringComparer.Ordinal))
        {
            yield return name;
        }
    }

    public async Task<Stream> Open(string name, CancellationToken cancellation)
    {
        var failure = $"{_server} broke off while it sent {name}.";
        var content = await Download(name, offset: 0, cancellation);
        return new S3Download(content!, offset => Download(name, offset, cancellation), failure, AnswerTimeout);
    }

    /// <summary>A DELETE that is repeated, because its response was lost, gets 404 from Google's server. Amazon's answers 204.</summary>
    public Task Remove(string name, CancellationToken cancellation) => Ask(
        async brief =>
        {
            try
            {
                return await _client.DeleteObjectAsync(_bucket, KeyOf(name), brief);
            }
            catch (Exception e) when (S3Failure.IsMissing(e))
            {
                return null;
            }
        },
        cancellation);

    public async Task RemoveUnfinished(string cluster, DateTime before, CancellationToken cancellation)
    {
        var uploads = await S3Listing.ReadAll<Upload, Upload>(
            _server, upload => $"{upload.Key} {upload.Id}", after => Ask(brief => ListUploads(cluster, after, brief), cancellation));
        foreach (var upload in uploads.Where(upload => NameOf(upload.Key, cluster)?.At < before))
        {
            cancellation.ThrowIfCancellationRequested();
            await Abort(upload.Key, upload.Id);
        }
    }

    public void Dispose() => _client.Dispose();

    /// <summary>Requests a file from an offset on. Returns null if the server ignores the offset.</summary>
    private Task<Stream?> Download(string name, long offset, CancellationToken cancellation) => Ask(
        async brief =>
        {
            try
            {
                var range = offset == 0 ? null : new ByteRange(string.Create(CultureInfo.InvariantCulture, $"bytes={offset}-"));
                var response = await _client.GetObjectAsync(new() { BucketName = _bucket, Key = KeyOf(name), ByteRange = range }, brief);
                if (offset > 0 && response.HttpStatusCode != HttpStatusCode.PartialContent)
                {
                    response.Dispose();
                    return null;
                }

                return response.ResponseStream;
            }
            catch (Exception e) when (S3Failure.IsMissing(e))
            {
                throw new FileNotFoundException($"{_server} has no file {name}.", name);
            }
            catch (Exception e) when (S3Failure.IsRefused(e))
            {
                throw new UnauthorizedAccessException($"{_server}, asked for {name}, {Describe(e)}");
            }
        },
        cancellation);

    /// <summary>Lists the objects whose keys have a prefix, in any order. Each page has a time limit of its own.</summary>
    private Task<IReadOnlyCollection<ListedObject>> ListObjects(string prefix, string? startAfter, CancellationToken cancellation) =>
        S3Listing.ReadAll<ListedObject, string>(_server, found => found.Key, async token =>
        {
            var request = new ListObjectsV2Request
            {
                BucketName = _bucket,
                Prefix = prefix,
                ContinuationToken = token,
                StartAfter = token is null ? startAfter : null, // S3Proxy refuses both together
            };
            var page = await Ask(brief => _client.ListObjectsV2Async(request, brief), cancellation);
            var objects = (page.S3Objects ?? [])
                .Where(found => found.Key.StartsWith(prefix, StringComparison.Ordinal))
                .Select(found => new ListedObject(found.Key, found.LastModified?.ToUniversalTime()));
            var next = string.IsNullOrEmpty(page.NextContinuationToken) ? null : page.NextContinuationToken;
            return new S3Page<ListedObject, string>(objects, page.IsTruncated, next);
        });

    /// <summary>Requests one page of unfinished uploads.</summary>
    private async Task<S3Page<Upload, Upload>> ListUploads(string cluster, Upload? after, CancellationToken cancellation)
    {
        var request = new ListMultipartUploadsRequest
        {
            BucketName = _bucket,
            Prefix = KeyOf($"{cluster}-"),
            KeyMarker = after?.Key,
            UploadIdMarker = after?.Id,
        };
        try
        {
            var page = await _client.ListMultipartUploadsAsync(request, cancellation);
            var uploads = (page.MultipartUploads ?? []).Select(upload => new Upload(upload.Key, upload.UploadId));
            var next = string.IsNullOrEmpty(page.NextKeyMarker) ? null : new Upload(page.NextKeyMarker, page.NextUploadIdMarker);
            return new(uploads, page.IsTruncated, next);
        }
        catch (AmazonS3Exception e) when (e.StatusCode == HttpStatusCode.Forbidden)
        {
            // The access key has no permission to list uploads. Then a lifecycle rule of the bucket has to remove them.
            return new([], IsTruncated: false, Next: null);
        }
    }

    /// <summary>
    /// Sends the file in parts. Amazon's <c>TransferUtility</c> does that, too, but without MD5, in chunks, and with one time limit for all
    /// parts.
    /// </summary>
    private async Task<List<PartETag>> SendParts(BackupName name, string upload, string file, CancellationToken cancellation)
    {
        var tags = new List<PartETag>();
        using var source = File.OpenRead(file);
        var bytes = source.Length;
        var most = Math.Max(PartBytes, (bytes / MaxParts) + 1);
        for (var sent = 0L; sent < bytes; sent += most)
        {
            var size = Math.Min(most, bytes - sent);
            var part = new UploadPartRequest
            {
                BucketName = _bucket,
                Key = KeyOf(name),
                UploadId = upload,
                PartNumber = tags.Count + 1,
                FilePath = file,
                FilePosition = sent,
                PartSize = size,
                MD5Digest = Digest(source, size), // buckets with Object Lock refuse parts without it
                DisablePayloadSigning = false, // the signature has the part's SHA-256
                UseChunkEncoding = false, // which many servers do not read
            };
            var response = await Ask(limited => _client.UploadPartAsync(part, limited), cancellation, PartTimeout);
            tags.Add(new PartETag(tags.Count + 1, response.ETag));
        }

        return tags;
    }

    /// <summary>
    /// Returns the MD5 of the next part. Does not use .NET's MD5, which is missing on machines that allow only certified algorithms.
    /// </summary>
    private static string Digest(Stream source, long bytes)
    {
        var digest = new MD5Digest();
        var chunk = new byte[1 << 16];
        while (bytes > 0)
        {
            var read = source.Read(chunk, 0, (int)Math.Min(chunk.Length, bytes));
            if (read == 0)
            {
                break;
            }

            digest.BlockUpdate(chunk, 0, read);
            bytes -= read;
        }

        var hash = new byte[16];
        digest.DoFinal(hash, 0);
        return Convert.ToBase64String(hash);
    }

    /// <summary>Removes the parts of an upload, also when the node stops. If that fails, a later backup removes them.</summary>
    private async Task Abort(string key, string upload)
    {
        try
        {
            using var timer = new CancellationTokenSource(TimeSpan.FromSeconds(2));
            await _client.AbortMultipartUploadAsync(_bucket, key, upload, timer.Token);
        }
        catch
        {
            // The caller reports the error that ended the upload.
        }
    }

    private string KeyOf(string name) => _prefix + name;

    /// <summary>Returns null if the object is not a backup of the cluster.</summary>
    private BackupName? NameOf(string key, string cluster) =>
        BackupName.Parse(key[_prefix.Length..]) is { } name && name.Cluster == cluster ? name : null;

    /// <summary>
    /// Sends a request with a time limit, so that a server that does not respond, or stops midway, does not delay the next backup. The
    /// library itself has no limit for reading a response, but stops when its token is cancelled.
    /// </summary>
    /// <param name="limit">The time limit; <see cref="AnswerTimeout"/> if null.</param>
    private async Task<T> Ask<T>(Func<CancellationToken, Task<T>> request, CancellationToken cancellation, TimeSpan? limit = null)
    {
        using var timer = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var timeout = limit ?? AnswerTimeout;
        timer.CancelAfter(timeout);
        try
        {
            return await request(timer.Token);
        }
        catch (Exception e) when (e is FileNotFoundException or UnauthorizedAccessException)
        {
            throw; // the request has explained it, or it is about a file on this machine
        }
        catch (Exception e) when (e is not OperationCanceledException or { InnerException: TimeoutException })
        {
            var message = $"{_server} {Describe(e)}"; // without e, which may quote the server's response
            throw S3Failure.IsFull(e) ? new LocationFullException(message) : new IOException(message);
        }
        catch (OperationCanceledException e) when (!cancellation.IsCancellationRequested)
        {
            throw new IOException($"{_server} does not answer within {timeout.TotalSeconds} s.{AdviseOnProxy()}", e);
        }
    }

    private string Describe(Exception error) => S3Failure.Describe(error, _accessKey) + (S3Failure.IsFull(error) ? "" : AdviseOnProxy());

    private string AdviseOnProxy()
    {
        try
        {
            var endpoint = _client.DetermineServiceOperationEndpoint(new ListObjectsV2Request { BucketName = _bucket });
            return OutboundProxy.Advise(new Uri(endpoint.URL));
        }
        catch (AmazonClientException)
        {
            return ""; // the settings name no server, so nothing was sent
        }
    }

    private sealed record ListedObject(string Key, DateTime? Stored);

    private sealed record Upload(string Key, string Id);
}
