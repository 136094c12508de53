using System.Runtime.Versioning;
using Amazon.S3;
using Amazon.S3.Model;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;
using RestReplicas.Backups.Schedule;

namespace RestReplicas.Tests.Backups.Locations;

[Collection(SharedCeph.Name)]
[Tier(Tier.Full)]
public sealed class BackupStoreTests(CephServer ceph) : BackupTest
{
    private const long Part = 5L << 20; // servers take no smaller one before the last

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_backup_store_adds_lists_reads_and_removes_backups_separately_for_each_cluster_name(bool isBucket)
    {
        using var store = Open(isBucket, "rules");
        var content = RandomNumberGenerator.GetBytes((2 * (int)Part) + 1);
        var (file, name) = (Path.Combine(Folder, "content"), Name("shop", 1));
        await File.WriteAllBytesAsync(file, content, Cancelled);
        Assert.Empty(await store.List("shop", Cancelled));

        await store.Add(name, file, Cancelled);
        await store.Add(Name("shop-eu", 2), file, Cancelled);
        foreach (var small in (string[])["log/shop/a/1", "log/shop/a/2", "log/shop/b/1", "log/shop-eu/a/3"])
        {
            await store.AddSmall(small, content[..3], Cancelled);
        }

        Assert.Equal(["log/shop/a/2", "log/shop/b/1"], await store.ListFolder("log/shop/", "log/shop/a/1", Cancelled).ToListAsync(Cancelled));

        var listed = Assert.Single(await store.List("shop", Cancelled));
        Assert.Equal(name, listed.Name);
        Assert.Equal(DateTime.UtcNow, listed.Stored, TimeSpan.FromMinutes(5));
        await using (var stream = await store.Open(name, Cancelled))
        using (var read = new MemoryStream())
        {
            await stream.CopyToAsync(read, Cancelled);
            Assert.Equal(content, read.ToArray());
        }

        await store.Remove(name, Cancelled);
        await Assert.ThrowsAsync<FileNotFoundException>(() => store.Open(name, Cancelled));
        Assert.Empty(await store.List("shop", Cancelled));
        Assert.Single(await store.List("shop-eu", Cancelled));
    }

    [Fact]
    public async Task Listing_a_bucket_returns_all_log_files_across_pages()
    {
        using var store = Open(isBucket: true, "pages");
        var names = Enumerable.Range(0, 1001).Select(i => $"log/shop/a/{i:D4}").ToList();
        await Parallel.ForEachAsync(names, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (name, _) => await store.AddSmall(name, [1], Cancelled));
        Assert.Equal(names, await store.ListFolder("log/shop/", "log/shop/", Cancelled).ToListAsync(Cancelled));
    }

    [Fact, UnsupportedOSPlatform("windows")]
    public async Task A_directory_store_makes_backups_owner_only_and_removes_older_partial_files()
    {
        Needs.Unix("read permissions");
        using var store = Open(isBucket: false, "");
        var file = Write("content", "content");
        var (left, running) = (Write($"{Name("shop", 1)}.part", "cont"), Write($"{Name("shop", 3)}.part", "cont"));

        await store.Add(Name("shop", 2), file, Cancelled);
        await store.RemoveUnfinished("shop", Name("shop", 2).At, Cancelled);

        Assert.Equal(Name("shop", 2), Assert.Single(await store.List("shop", Cancelled)).Name);
        Permissions.AssertPrivate(Path.Combine(Folder, Name("shop", 2).ToString()));
        Assert.False(File.Exists(left));
        Assert.True(File.Exists(running));
    }

    [Theory]
    [InlineData("")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Type: application/xml\r\nContent-Length: 1000\r\n\r\n<ListBucketResult>")]
    [InlineData("HTTP/1.1 403 Forbidden\r\nContent-Type: application/xml\r\nTransfer-Encoding: chunked\r\n\r\n7\r\n<Error>\r\n")]
    public async Task S3_requests_time_out_if_the_server_is_silent_or_stalls_mid_response(string answer)
    {
        using var server = new S3Responses(request => request.Contains("?uploads HTTP", StringComparison.Ordinal)
            ? S3Responses.Response(200, "<InitiateMultipartUploadResult><UploadId>u1</UploadId></InitiateMultipartUploadResult>")
            : answer)
        { Stops = true };
        using var store = new S3Store("s3://backups", ceph.Options("") with { S3Endpoint = server.Url }) { AnswerTimeout = TimeSpan.FromSeconds(1), PartTimeout = TimeSpan.FromSeconds(1) };
        var file = Write("content", "content");
        foreach (var request in (Func<Task>[])[() => store.List("shop", Cancelled), () => store.Add(Name("shop", 1), file, Cancelled), () => store.RemoveUnfinished("shop", Name("shop", 1).At, Cancelled)])
        {
            Assert.Contains(" 1 s", (await Assert.ThrowsAsync<IOException>(() => request().WaitAsync(Eventually.Limit, Cancelled))).Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_backup_download_times_out_if_the_S3_server_stalls_mid_body()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        using var store = new S3Store("s3://backups", ceph.Options("") with { S3Endpoint = $"http://{server.LocalEndpoint}" });
        store.AnswerTimeout = Eventually.Limit;
        var opening = store.Open(Name("shop", 1), Cancelled);
        using var connection = await server.AcceptTcpClientAsync(Cancelled);
        store.AnswerTimeout = TimeSpan.FromSeconds(1); // for the reads alone: the request has its limit already
        await connection.GetStream().WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\n1234"u8.ToArray(), Cancelled);
        await using var backup = await opening;
        Assert.Contains($"{Name("shop", 1)}", (await Assert.ThrowsAsync<IOException>(() => Task.Run(() => backup.CopyTo(Stream.Null), Cancelled).WaitAsync(Eventually.Limit, Cancelled))).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Adding_a_backup_to_a_full_disk_fails_and_leaves_no_partial_file()
    {
        using var disk = SmallDisk.TryMount(megabytes: 8);
        Needs.Root(disk is not null, "mount a file system");
        using var store = new DirectoryStore(disk.Path);
        var file = Path.Combine(Folder, "content");
        await File.WriteAllBytesAsync(file, new byte[9 << 20], Cancelled);

        var error = await Assert.ThrowsAsync<LocationFullException>(() => store.Add(Name("shop", 1), file, Cancelled));

        Assert.Contains("no space", error.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(disk.Path));
    }

    [Fact]
    public async Task Abandoned_multipart_uploads_are_removed_unless_they_are_newer_or_of_another_cluster()
    {
        var options = ceph.Options("left");
        using var store = new S3Store(options.To!, options);
        using var client = S3Client.Connect(options);
        foreach (var name in (string[])[$"{Name("shop", 1)}", $"{Name("shop", 3)}", $"{Name("shop-eu", 1)}"])
        {
            await client.InitiateMultipartUploadAsync(new InitiateMultipartUploadRequest { BucketName = "backups", Key = $"left/{name}" }, Cancelled);
        }

        string[] left = [];
        await Eventually.Holds(
            async () =>
            {
                await store.RemoveUnfinished("shop", Name("shop", 2).At, Cancelled); // again, if the server is too busy to remove it in time
                var uploads = await client.ListMultipartUploadsAsync(new ListMultipartUploadsRequest { BucketName = "backups", Prefix = "left/" }, Cancelled);
                left = [.. uploads.MultipartUploads.Select(upload => upload.Key).Order(StringComparer.Ordinal)];
                return !left.Contains($"left/{Name("shop", 1)}");
            });
        Assert.Equal([$"left/{Name("shop", 3)}", $"left/{Name("shop-eu", 1)}"], left);
    }

    [Fact]
    public async Task An_S3_failure_is_reported_with_its_status_and_error_code()
    {
        using var store = new S3Store("s3://backups", ceph.Options("") with { S3SecretFile = Write("secret", "another") });
        Assert.Contains("403 SignatureDoesNotMatch", (await Assert.ThrowsAsync<IOException>(() => store.List("shop", Cancelled))).Message, StringComparison.Ordinal);

        Assert.Contains("connection broke off", S3Failure.Describe(new HttpRequestException("", new IOException()), "key"), StringComparison.Ordinal);
        using var nowhere = new S3Store("s3://other/shop", ceph.Options(""));
        Assert.Contains("404 NoSuchBucket", (await Assert.ThrowsAsync<IOException>(() => nowhere.List("shop", Cancelled))).Message, StringComparison.Ordinal);
    }

    /// <summary>A bucket with Object Lock wants Content-MD5 with each part.</summary>
    [Fact]
    public async Task An_upload_part_carries_MD5_and_SHA256_checksums_and_a_refused_upload_is_aborted()
    {
        var requests = new ConcurrentQueue<string>();
        using var server = new S3Responses(request =>
        {
            requests.Enqueue(request);
            return request[..request.IndexOf(" HTTP", StringComparison.Ordinal)] switch
            {
                "POST /backups/shop-20260101T000000Z-1.1.db?uploads" => S3Responses.Response(200, "<InitiateMultipartUploadResult><UploadId>u1</UploadId></InitiateMultipartUploadResult>"),
                "DELETE /backups/shop-20260101T000000Z-1.1.db?uploadId=u1" => S3Responses.Response(204, ""),
                _ => S3Responses.Response(403, "<Error><Code>AccessDenied</Code></Error>"),
            };
        });
        using var store = new S3Store("s3://backups", ceph.Options("") with { S3Endpoint = server.Url, S3Region = "eu-north-9" });
        var file = Write("content", "content");

        var error = await Assert.ThrowsAsync<IOException>(() => store.Add(Name("shop", 1), file, Cancelled));

        Assert.True(error.Message.ContainsAll($"{server.Url} ", "403 AccessDenied"), error.Message);
        var part = requests.Single(request => request.StartsWith("PUT /backups/shop-20260101T000000Z-1.1.db?", StringComparison.Ordinal));
        Assert.Superset(new HashSet<string> { "partNumber=1", "uploadId=u1" }, part.Split(' ')[1].Split('?', '&').ToHashSet());
        Assert.Contains("Content-MD5: mgNkuembtIDdJeHwKEyFVQ==", part, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("X-Amz-Content-SHA256: ed7002b439e9ac845f22357d822bac1444730fbdb6016d3ec9432297b9ec9f73", part, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("/eu-north-9/s3/aws4_request", part, StringComparison.Ordinal);
        Assert.DoesNotContain("x-amz-checksum", part, StringComparison.OrdinalIgnoreCase);
        Assert.EndsWith("\r\n\r\ncontent", part, StringComparison.Ordinal);
        await Eventually.Holds(() => requests.Last().StartsWith("DELETE ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_HTML_sign_in_page_with_status_200_fails_the_S3_request()
    {
        using var server = new S3Responses(_ => S3Responses.Response(200, "<html><body>Sign in to the network</body></html>", "text/html"));
        using var store = new S3Store("s3://backups", ceph.Options("") with { S3Endpoint = server.Url });
        var file = Write("content", "content");

        foreach (var request in (Func<Task>[])[() => store.List("shop", Cancelled), () => store.Add(Name("shop", 1), file, Cancelled), () => store.Open(Name("shop", 1), Cancelled)])
        {
            Assert.Contains(S3Failure.Page, (await Assert.ThrowsAsync<IOException>(request)).Message, StringComparison.Ordinal);
        }

        using var terse = new S3Responses(_ => S3Responses.Response(204, "", "text/html")); // as some do where there is nothing to say
        using var other = new S3Store("s3://backups", ceph.Options("") with { S3Endpoint = terse.Url });
        await other.Remove(Name("shop", 1), Cancelled);
    }

    /// <summary>Some servers repeat the request in what they answer.</summary>
    [Theory]
    [InlineData("HTTP/1.1 403 Forbidden\r\nContent-Type: application/xml\r\n\r\n<Error><Code>{0}</Code><Message>{0}</Message><Region>{0}</Region></Error>")]
    [InlineData("HTTP/1.1 403 {0}\r\nContent-Type: text/plain\r\n\r\n{0}")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Type: application/xml\r\n\r\n{0}")]
    [InlineData("HTTP/1.1 200 OK\r\n{0}\r\n\r\n")]
    [InlineData("{0}\r\n\r\n")]
    public async Task S3_credentials_echoed_by_the_server_appear_neither_in_logs_nor_in_the_cluster_status(string answer)
    {
        const string Key = "AKIAIOSFODNN7EXAMPLE";
        var signature = "";
        using var server = new S3Responses(request =>
        {
            var authorization = request.Split("\r\n").Single(line => line.StartsWith("Authorization", StringComparison.OrdinalIgnoreCase)).Split(": ")[1];
            signature = authorization[^64..];
            return answer.Replace("{0}", authorization, StringComparison.Ordinal);
        });
        var options = ceph.Options("") with { S3Endpoint = server.Url, S3AccessKey = Key };
        await using var node = await WebNode.StartAlone(Folder, ("Logging:LogLevel:RestReplicas", "Trace"));
        var log = node.CaptureLog();
        using var schedule = ActivatorUtilities.CreateInstance<ScheduledBackups>(node.Services, options);
        await schedule.StartAsync(Cancelled);
        await Eventually.Holds(() => log.Text.Contains($"{server.Url} ", StringComparison.Ordinal) && node.Node.Status.Warnings.Count > 0);
        await schedule.StopAsync(Cancelled);

        Assert.Equal(64, signature.Length);
        var told = log.Text + (await node.Get("/cluster")).Text;
        Assert.Contains($"{server.Url} ", told, StringComparison.Ordinal);
        Assert.DoesNotContain(Key, told, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain(signature[..16], told, StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData("AccessDenied", "list, read, write and delete")]
    [InlineData("InvalidAccessKeyId", "Backups:S3AccessKey")]
    [InlineData("SignatureDoesNotMatch", "Backups:S3SecretFile")]
    [InlineData("NoSuchBucket", "Backups:To")]
    [InlineData("SecondLevelDomainForbidden", "Backups:S3PathStyle to false")]
    [InlineData("AuthorizationHeaderMalformed", "Backups:S3Region")]
    [InlineData("RequestTimeTooSkewed", "clock")]
    [InlineData("InvalidObjectState", "archive")]
    public void The_message_for_an_S3_error_code_says_what_to_fix(string code, string next) =>
        Assert.Matches($" 403 {code}.*{next}", S3Failure.Describe(new AmazonS3Exception("", Amazon.Runtime.ErrorType.Sender, code, "", HttpStatusCode.Forbidden), "key"));

    /// <summary>Nothing is sent. The last two are what AWS_USE_FIPS_ENDPOINT and AWS_USE_DUALSTACK_ENDPOINT set.</summary>
    [Theory]
    [InlineData(null, "eu-central-1", true, false, false, "https://s3.eu-central-1.amazonaws.com/shop/")]
    [InlineData(null, "cn-north-1", true, false, false, "https://s3.cn-north-1.amazonaws.com.cn/shop/")]
    [InlineData(null, "us-east-1", true, true, false, "https://s3-fips.us-east-1.amazonaws.com/shop/")]
    [InlineData(null, "us-east-1", true, false, true, "https://s3.dualstack.us-east-1.amazonaws.com/shop/")]
    [InlineData("https://oss-cn-hangzhou.aliyuncs.com", "cn-hangzhou", false, false, false, "https://shop.oss-cn-hangzhou.aliyuncs.com/")]
    public void The_S3_URL_follows_the_region_endpoint_path_style_FIPS_and_dual_stack_settings(
        string? endpoint, string region, bool isPathStyle, bool isFips, bool isDualStack, string address)
    {
        var config = S3Client.Configure(new() { S3Endpoint = endpoint, S3Region = region, S3PathStyle = isPathStyle });
        if (endpoint is null)
        {
            (config.UseFIPSEndpoint, config.UseDualstackEndpoint) = (isFips, isDualStack);
        }

        using var client = new AmazonS3Client("key", "secret", config);

        Assert.Equal(address, client.DetermineServiceOperationEndpoint(new ListObjectsV2Request { BucketName = "shop" }).URL);
    }

    /// <summary>In a bucket with Object Lock, as two keys see it: one may do everything, and one may not delete.</summary>
    [Theory]
    [InlineData("nodes")]
    [InlineData("writer")]
    public async Task Backups_to_an_Object_Lock_bucket_succeed_even_if_old_backups_cannot_be_deleted(string key)
    {
        var bucket = $"locked-{key}";
        using var owner = S3Client.Connect(ceph.Options("", bucket));
        await owner.PutBucketAsync(new PutBucketRequest { BucketName = bucket, ObjectLockEnabledForBucket = true }, Cancelled);
        await owner.PutObjectLockConfigurationAsync(
            new() { BucketName = bucket, ObjectLockConfiguration = new() { ObjectLockEnabled = "Enabled", Rule = new() { DefaultRetention = new() { Mode = "GOVERNANCE", Days = 1 } } } }, Cancelled);
        await owner.PutBucketPolicyAsync(
            bucket,
            $$"""
            {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":{"AWS":["arn:aws:iam:::user/writer"]},
            "Action":["s3:ListBucket","s3:GetObject","s3:PutObject"],"Resource":["arn:aws:s3:::{{bucket}}","arn:aws:s3:::{{bucket}}/*"]}]}
            """,
            Cancelled);
        await using var node = await WebNode.StartAlone(
            Folder, [.. ceph.Settings("", bucket), ("Backups:S3AccessKey", key), ("Backups:Every", "00:00:02"), ("Backups:Keep", "1")]);

        await Eventually.Holds(async () =>
        {
            var versions = (await owner.ListVersionsAsync(bucket, "restreplicas-", Cancelled)).Versions;
            return versions?.Count(version => version.IsDeleteMarker != true) >= 3;
        });
        if (key == "writer")
        {
            await Eventually.Holds(() => node.Node.Status.Warnings.Any(IsAboutOldOnes));
        }
        else
        {
            var backups = await owner.ListObjectsV2Async(new() { BucketName = bucket, Prefix = "restreplicas-" }, Cancelled);
            Assert.InRange(backups.S3Objects.Count, 1, 2);
        }

        Assert.Contains("\nrestreplicas_backup_failures_total 0\n", (await node.Get("/metrics")).Text, StringComparison.Ordinal);

        static bool IsAboutOldOnes(string warning) => warning.ContainsAll("403 AccessDenied", "Backups:Keep");
    }

    private IBackupStore Open(bool isBucket, string prefix) =>
        isBucket ? new S3Store(ceph.Options(prefix).To!, ceph.Options(prefix)) { PartBytes = Part } : BackupStores.Open(Folder, new());

    private static BackupName Name(string cluster, int day) => new(cluster, new(2026, 1, day, 0, 0, 0, DateTimeKind.Utc), new(new(1), day), IsEncrypted: false);
}
