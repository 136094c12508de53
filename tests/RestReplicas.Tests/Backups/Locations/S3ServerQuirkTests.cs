using System.Collections.Specialized;
using System.Web;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Tests.Backups.Locations;

/// <summary>Servers that answer differently from Amazon's, and that cannot be installed.</summary>
public sealed class S3ServerQuirkTests : BackupTest
{
    private const string LogFolder = "log/shop/";
    private const int PageSize = 1000;

    private static readonly string[] Logs = [.. Enumerable.Range(0, 2100).Select(i => $"{LogFolder}a/{i:D4}")];

    private static readonly BackupName[] Backups =
    [
        .. Enumerable.Range(1, 2100).Select(i => new BackupName("shop", DateTime.UnixEpoch.AddDays(i), new(new(1), i), IsEncrypted: false)),
    ];

    public enum Quirk
    {
        /// <summary>Storj. StartAfter follows the server's order.</summary>
        Unsorted,

        /// <summary>Baidu.</summary>
        EmptyLastToken,

        /// <summary>S3Proxy 3.</summary>
        RefusesStartAfterBesideToken,
        IgnoresStartAfter,
        RepeatsLastToken,
        RepeatsKeys,
        EmptyPages,
    }

    public static TheoryData<Quirk> Quirks => [.. Enum.GetValues<Quirk>()];

    [Fact]
    public async Task A_download_that_breaks_off_is_continued_where_it_ended()
    {
        const string Content = "0123456789";
        var offsets = new List<int>();
        using var server = new S3Responses(request =>
        {
            var range = Regex.Match(request, "Range: bytes=([0-9]+)-");
            var offset = range.Success ? int.Parse(range.Groups[1].Value, CultureInfo.InvariantCulture) : 0;
            offsets.Add(offset);
            var response = S3Responses.Response(range.Success ? 206 : 200, Content[offset..], "application/octet-stream");
            return response[..^(Content.Length - offset - 2)]; // two bytes at a time
        });
        using var store = StoreOf(server);

        using var reader = new StreamReader(await store.Open("file", Cancelled));

        Assert.Equal(Content, await reader.ReadToEndAsync(Cancelled));
        Assert.Equal([0, 2, 4, 6, 8], offsets);
    }

    [Fact]
    public async Task A_download_that_breaks_off_fails_if_the_server_ignores_the_range()
    {
        using var server = new S3Responses(_ => S3Responses.Response(200, "0123456789", "application/octet-stream")[..^5]);
        using var store = StoreOf(server);

        using var reader = new StreamReader(await store.Open("file", Cancelled));

        var failure = await Assert.ThrowsAsync<IOException>(() => reader.ReadToEndAsync(Cancelled));
        Assert.EndsWith("broke off while it sent file.", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("NoSuchKey", true)]
    [InlineData("NoSuchBucket", false)]
    public async Task An_S3_DELETE_that_gets_404_succeeds_unless_the_bucket_is_missing(string code, bool isDone)
    {
        using var server = new S3Responses(_ => Error(404, code));
        using var store = StoreOf(server);

        var failure = await Record.ExceptionAsync(() => store.Remove("file", Cancelled));

        Assert.Equal(isDone, failure is null);
    }

    [Theory, Tier(Tier.Full), MemberData(nameof(Quirks))]
    public async Task Listings_are_complete_sorted_and_free_of_duplicates_despite_S3_server_quirks(Quirk quirk)
    {
        string[] keys = [.. Backups.Select(name => $"{name}"), LogFolder, $"{LogFolder}a/", .. Logs, "log/shop-eu/a/1"];
        using var server = new S3Responses(request => ListObjects(quirk, keys, QueryOf(request)));
        using var store = StoreOf(server);

        Assert.Equal(Backups, (await Ends(store.List("shop", Cancelled))).Select(backup => backup.Name).OrderBy(name => name.At));
        Assert.Equal(Logs, await ListFolder(store, after: LogFolder));

        var later = await ListFolder(store, after: Logs[500]);
        Assert.Equal(quirk == Quirk.Unsorted ? Logs[501..].Intersect(later) : Logs[501..], later);
        Assert.NotEmpty(later);
    }

    [Fact]
    public async Task A_repeated_continuation_token_is_followed_while_it_returns_new_files()
    {
        var pages = new Queue<string[]>([Logs[..1000], Logs[..1000], Logs[1000..2000], Logs[2000..]]);
        using var server = new S3Responses(_ => ObjectPage(pages.Dequeue(), isTruncated: pages.Count > 0, "same"));
        using var store = StoreOf(server);

        Assert.Equal(Logs, await ListFolder(store, after: LogFolder));
    }

    [Theory]
    [InlineData("same", "pages do not end")]
    [InlineData("", "gives no token")]
    public async Task A_listing_that_cannot_be_completed_throws_instead_of_returning_a_partial_result(string token, string reason)
    {
        using var server = new S3Responses(_ => ObjectPage(Logs[..10], isTruncated: true, token));
        using var store = StoreOf(server);

        foreach (var list in (Func<Task>[])[() => ListFolder(store, after: LogFolder), () => Ends(store.List("shop", Cancelled))])
        {
            Assert.Contains(reason, (await Assert.ThrowsAsync<IOException>(list)).Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_listing_fails_after_1000_empty_pages_with_new_continuation_tokens()
    {
        var requests = 0;
        await Assert.ThrowsAsync<IOException>(() => S3Listing.ReadAll<string, string>(
            "server", key => key, _ => Task.FromResult(new S3Page<string, string>([], IsTruncated: true, $"{++requests}"))));
        Assert.Equal(1001, requests);
    }

    [Fact]
    public async Task Unfinished_uploads_on_all_listing_pages_are_aborted_once_each()
    {
        var aborted = new ConcurrentQueue<string>();
        using var server = new S3Responses(request =>
        {
            var query = QueryOf(request);
            if (request.StartsWith("DELETE", StringComparison.Ordinal))
            {
                aborted.Enqueue(query["uploadId"]!);
                return S3Responses.Response(204, "");
            }

            return query["upload-id-marker"] switch
            {
                null => UploadPage([2099, 1], isTruncated: true, next: "first"),
                "first" => UploadPage([], isTruncated: true, next: "second"),
                _ => UploadPage([1, 0], isTruncated: false, next: "second"),
            };
        });
        using var store = StoreOf(server);

        await store.RemoveUnfinished("shop", Backups[2].At, Cancelled).WaitAsync(Eventually.Limit, Cancelled);

        await Eventually.Holds(() => aborted.Count >= 2);
        Assert.Equal(["u0", "u1"], aborted.Order());
    }

    [Theory]
    [InlineData(404, "NoSuchKey", typeof(FileNotFoundException))]
    [InlineData(403, "AccessDenied", typeof(UnauthorizedAccessException))]
    [InlineData(403, "InvalidObjectState", typeof(UnauthorizedAccessException))]
    [InlineData(404, "NoSuchBucket", typeof(IOException))]
    [InlineData(403, "RequestTimeTooSkewed", typeof(IOException))]
    public async Task A_missing_file_denied_access_and_other_S3_errors_throw_different_exception_types(
        int status, string code, Type expected)
    {
        using var server = new S3Responses(_ => Error(status, code));
        using var store = StoreOf(server);

        var error = await Assert.ThrowsAsync(expected, () => store.Open(Logs[0], Cancelled));

        Assert.StartsWith(server.Url, error.Message, StringComparison.Ordinal);
    }

    [Theory, Tier(Tier.Full)]
    [InlineData(403, "QuotaExceeded")]
    [InlineData(400, "XMinioAdminBucketQuotaExceeded")]
    [InlineData(507, "XMinioStorageFull")]
    [InlineData(507, "Unknown")]
    public async Task A_full_bucket_is_reported_as_full(int status, string code)
    {
        using var server = new S3Responses(request => request.Contains("?uploads HTTP", StringComparison.Ordinal)
            ? S3Responses.Response(200, "<InitiateMultipartUploadResult><UploadId>u1</UploadId></InitiateMultipartUploadResult>")
            : Error(status, code));
        using var store = StoreOf(server);

        await Assert.ThrowsAsync<LocationFullException>(() => store.AddSmall(Logs[0], [1], Cancelled));
        await Assert.ThrowsAsync<LocationFullException>(() => store.Add(Backups[0], Write("content", "content"), Cancelled));
    }

    private S3Store StoreOf(S3Responses server) =>
        new("s3://backups", new() { S3Endpoint = server.Url, S3AccessKey = "nodes", S3SecretFile = Write("secret", "secret") });

    private static Task<T> Ends<T>(Task<T> list) => list.WaitAsync(Eventually.Limit, Cancelled);

    private static Task<List<string>> ListFolder(S3Store store, string after) =>
        Ends(store.ListFolder(LogFolder, after, Cancelled).ToListAsync(Cancelled).AsTask());

    private static NameValueCollection QueryOf(string request) => HttpUtility.ParseQueryString(request.Split(' ')[1].Split('?')[^1]);

    /// <summary>A token is the offset of its page. A negative one stands for an empty page before that offset.</summary>
    private static string ListObjects(Quirk quirk, string[] keys, NameValueCollection query)
    {
        var token = query["continuation-token"];
        var startAfter = query["start-after"];
        if (quirk == Quirk.RefusesStartAfterBesideToken && token is not null && startAfter is not null)
        {
            return Error(400, "InvalidArgument");
        }

        string Rank(string key) => quirk == Quirk.Unsorted ? Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(key))) : key;
        var prefix = query["prefix"]!;
        var all = keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal)).OrderBy(Rank, StringComparer.Ordinal).ToArray();
        var offset = 0;
        if (!string.IsNullOrEmpty(token))
        {
            offset = int.Parse(token, CultureInfo.InvariantCulture);
        }
        else if (startAfter is not null && quirk != Quirk.IgnoresStartAfter)
        {
            offset = all.Count(key => string.CompareOrdinal(Rank(key), Rank(startAfter)) <= 0);
        }

        if (offset < 0)
        {
            return ObjectPage([], isTruncated: true, $"{-offset}");
        }

        var end = Math.Min(offset + PageSize, all.Length);
        var next = (quirk, end < all.Length) switch
        {
            (Quirk.EmptyPages, true) => $"{-end}",
            (Quirk.RepeatsKeys, true) => $"{end - 10}",
            (_, true) => $"{end}",
            (Quirk.EmptyLastToken, false) => "",
            (Quirk.RepeatsLastToken, false) => token,
            _ => null,
        };
        return ObjectPage(all[offset..end], isTruncated: end < all.Length, next);
    }

    private static string ObjectPage(string[] keys, bool isTruncated, string? token) => S3Responses.Response(
        200,
        $"<ListBucketResult><IsTruncated>{(isTruncated ? "true" : "false")}</IsTruncated>"
        + (token is null ? "" : $"<NextContinuationToken>{token}</NextContinuationToken>")
        + $"{string.Concat(keys.Select(key => $"<Contents><Key>{key}</Key></Contents>"))}</ListBucketResult>");

    private static string UploadPage(int[] backups, bool isTruncated, string next) => S3Responses.Response(
        200,
        $"<ListMultipartUploadsResult><IsTruncated>{(isTruncated ? "true" : "false")}</IsTruncated>"
        + $"<NextKeyMarker>{Backups[1]}</NextKeyMarker><NextUploadIdMarker>{next}</NextUploadIdMarker>"
        + string.Concat(backups.Select(i => $"<Upload><Key>{Backups[i]}</Key><UploadId>u{i}</UploadId></Upload>"))
        + "</ListMultipartUploadsResult>");

    private static string Error(int status, string code) => S3Responses.Response(status, $"<Error><Code>{code}</Code></Error>");
}
