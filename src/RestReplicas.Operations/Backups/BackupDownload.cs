using RestReplicas.Backups.Files;
using RestReplicas.Backups.Restore;
using RestReplicas.Common;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;
using RestReplicas.Storage.Files;

namespace RestReplicas.Operations.Backups;

/// <summary>Downloads a backup and checks it. The file gets its name only after the check.</summary>
internal sealed class BackupDownload(HttpClient http, Uri node, string output)
{
    private const int MaxRedirects = 5;
    private static readonly TimeSpan StallTimeout = TimeSpan.FromMinutes(1);

    private long _total;
    private long _received;

    public bool TakesOwnState { get; init; }

    public async Task<int> Run(CancellationToken stop)
    {
        try
        {
            var (isFile, said) = await Download(stop);
            (isFile ? Console.Out : Console.Error).WriteLine(Printable.Of(said));
            return 0;
        }
        catch (OperationCanceledException)
        {
            throw new UserErrorException(stop.IsCancellationRequested
                ? "Stopped. No file was written."
                : $"{node} has stopped sending. No file was written; try another node.");
        }
        catch (HttpRequestException error)
        {
            throw new UserErrorException($"{ClusterCredentials.Explain(node, error)} No file was written.");
        }
        catch (DirectorySyncException error)
        {
            throw new UserErrorException(error.Message);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new UserErrorException($"{error.Message.TrimEnd('.')}. No file was written.");
        }
    }

    /// <returns>Whether the backup is in a regular file, and the message for the user.</returns>
    private async Task<(bool IsFile, string Said)> Download(CancellationToken stop)
    {
        // Fails before the download if the file cannot be written.
        using var named = Directory.Exists(output) ? null : new OutputFile(output);
        using var response = await new CopyWatch(http, node, CopyPurposes.Backup).Run(Request, stop);
        var name = Path.GetFullPath(named is null ? Path.Combine(output, SuggestedName(response)) : output);
        using var target = named ?? new OutputFile(name);
        using var file = target.Unfinished is null ? new OutputFile(Path.Combine(Path.GetTempPath(), Path.GetRandomFileName())) : target;
        await ProgressBar.Show("Copying", () => _total, () => Interlocked.Read(ref _received), Copy(response, file.Content, stop));
        file.Sync();
        var checking = Task.Run(() => BackupFile.Check(file.Unfinished!, ChecksumOf(response), stop), stop);
        var position = await ProgressLine.Show("Checking the file", checking);
        if (file != target)
        {
            await using var whole = File.OpenRead(file.Unfinished!);
            await whole.CopyToAsync(target.Content, stop);
        }

        target.Complete();
        var limitation = TakesOwnState ? " Other nodes may have later writes." : "";
        return (file == target, $"{name} has all writes up to {position} ({_received / 1e6:0.0#} MB), and is checked.{limitation}");
    }

    /// <summary>
    /// Requests the backup. Follows redirects from proxies with all credentials, and waits while the node sends other backups.
    /// </summary>
    private async Task<HttpResponseMessage> Request(CancellationToken stop)
    {
        var url = new Uri(node, TakesOwnState ? "cluster/backup?ownState=true" : "cluster/backup");
        var redirects = 0;
        while (true)
        {
            var response = await http.GetAsync(url, HttpCompletionOption.ResponseHeadersRead, stop);
            if (response.StatusCode == HttpStatusCode.OK)
            {
                return response;
            }

            using (response)
            {
                if ((int)response.StatusCode is >= 300 and < 400 && response.Headers.Location is { } location && redirects < MaxRedirects)
                {
                    redirects++;
                    var next = new Uri(url, location);
                    if (next.Scheme != url.Scheme && next.Scheme != Uri.UriSchemeHttps)
                    {
                        throw new UserErrorException($"{url} redirects to {next}, which is not encrypted. No file was written.");
                    }

                    url = next;
                }
                else if (response.StatusCode == HttpStatusCode.TooManyRequests)
                {
                    await Task.Delay(response.Headers.RetryAfter?.Delta ?? TimeSpan.FromSeconds(5), stop);
                }
                else
                {
                    var reason = await Reason(response, stop);
                    throw new UserErrorException($"{url} answers {(int)response.StatusCode}: {reason} No file was written.");
                }
            }
        }
    }

    private static async Task<string> Reason(HttpResponseMessage response, CancellationToken stop)
    {
        try
        {
            using var problem = JsonDocument.Parse(await response.Content.ReadAsStringAsync(stop));
            return problem.RootElement.GetProperty("detail").GetString()!;
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return "it is not a node of RestReplicas, or a proxy in front of one does not let backups through.";
        }
    }

    private async Task Copy(HttpResponseMessage response, Stream target, CancellationToken stop)
    {
        _total = response.Content.Headers.ContentLength ?? 0;
        await using var source = await response.Content.ReadAsStreamAsync(stop);
        using var stalled = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var buffer = new byte[1 << 20];
        for (var read = -1; read != 0;)
        {
            stalled.CancelAfter(StallTimeout);
            read = await source.ReadAsync(buffer, stalled.Token);
            await target.WriteAsync(buffer.AsMemory(0, read), stop);
            Interlocked.Add(ref _received, read);
        }
    }

    /// <summary>Returns null if the response has no checksum, for example because a proxy has removed the header.</summary>
    private static string? ChecksumOf(HttpResponseMessage response) =>
        response.Headers.NonValidated.TryGetValues(BackupDigest.Header, out var values) ? BackupDigest.Parse(values.ToString()) : null;

    private static string SuggestedName(HttpResponseMessage response) =>
        Path.GetFileName(response.Content.Headers.ContentDisposition?.FileName?.Trim('"')) is { Length: > 0 } name ? name : "backup.db";
}
