using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Headers;
using RestReplicas.Replication.Peers.Wire;
using RestReplicas.Replication.Pending;
using RestReplicas.Replication.Snapshots;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Reader;
using RestReplicas.Tests.Storage;

namespace RestReplicas.Tests.Replication.Peers;

/// <summary>Snapshots from the peer listener of a real node into a directory of another, over real HTTP that breaks.</summary>
[Tier(Tier.Full)]
public sealed class SnapshotTransferTests : FolderTest, IAsyncLifetime
{
    private const string Secret = "a secret of this cluster";

    /// <summary>How long a transfer may be silent.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private static readonly NodeName _peer = new("n1");

    private readonly FaultyConnection _line = new();
    private readonly RecordingLogger _log = new();
    private readonly List<IDisposable> _open = [];
    private WebNode _node = null!;
    private Snapshot _snapshot = null!;
    private DataDirectory _directory = null!;
    private SnapshotFetcher _fetcher = null!;

    public async ValueTask InitializeAsync()
    {
        _node = await WebNode.StartAlone(Folder, ("Cluster:Secret", Secret));
        var body = $$"""{"text":"{{new string('x', 900_000)}}"}""";
        Assert.IsType<WriteResult.Applied>(await _node.Write("large", body));
        _snapshot = (await StoreWorld.CreateSnapshot(_node.Snapshots))!;
        Start();
    }

    public override async ValueTask DisposeAsync()
    {
        Stop();
        await _node.DisposeAsync();
        await base.DisposeAsync();
    }

    [Fact]
    public async Task A_snapshot_is_downloaded_completely_and_can_be_installed()
    {
        Assert.Equal(new SnapshotFetched(_snapshot), await Fetch());

        _directory.Install(_snapshot, new(new(9), null), keepsLog: false, NullLogger.Instance);
        using var reader = new DocumentReader(_directory, new());
        Assert.Equal(_node.Reader.Get("things", "large").Document!.Body, reader.Get("things", "large").Document!.Body);
    }

    [Fact]
    public async Task A_download_resumes_after_a_broken_connection_without_fetching_any_byte_twice()
    {
        _line.Cut = read => read >= 400_000;

        Assert.Equal(new SnapshotFetched(_snapshot), await Fetch());

        Assert.True(_line.Asked.Count >= 2, "the line was not cut");
        Assert.Equal(_snapshot.Bytes, _line.Read);
        Assert.Equal(_line.Asked.Order(), _line.Asked);
    }

    [Fact]
    public async Task A_stalled_download_times_out_and_is_retried()
    {
        Stop();
        Start(TimeSpan.FromSeconds(2));
        _line.Hang = read => read >= 100_000 && _line.Asked.Count == 1;

        Assert.Equal(new SnapshotFetched(_snapshot), await Fetch());
        Assert.True(_line.Asked.Count >= 2);
    }

    [Fact]
    public async Task A_slow_download_does_not_time_out_while_bytes_keep_arriving()
    {
        var clock = new FakeTimeProvider();
        Stop();
        Start(Limit, clock);
        _line.Pause = () => clock.Advance(Limit * 0.9);

        Assert.Equal(new SnapshotFetched(_snapshot), await Fetch());
        Assert.Single(_line.Asked);
    }

    [Fact]
    public async Task A_download_succeeds_despite_a_leftover_file_larger_than_the_snapshot()
    {
        await File.WriteAllBytesAsync(_directory.IncomingFile(_snapshot.Id), new byte[_snapshot.Bytes + 1], Cancelled);

        Assert.Equal(new SnapshotFetched(_snapshot), await Fetch());
    }

    [Fact]
    public async Task A_dropped_download_ends_and_leaves_no_file()
    {
        _line.Hang = read => read >= 300_000;
        var fetching = Fetch();
        await Eventually.Holds(() => _line.Read >= 300_000);

        _fetcher.Drop();

        Assert.Equal(new SnapshotNotFetched(_snapshot.Id), await fetching);
        await Eventually.Holds(() => !Directory.EnumerateFiles(_directory.Incoming).Any());
    }

    [Fact]
    public async Task A_partial_download_resumes_after_a_restart()
    {
        _line.Hang = read => read >= 300_000;
        _ = Fetch();
        await Eventually.Holds(() => _line.Read >= 300_000);
        Stop();
        var present = new FileInfo(_directory.IncomingFile(_snapshot.Id)).Length;
        Assert.InRange(present, 1, _snapshot.Bytes - 1);

        _line.Hang = _ => false;
        _line.Asked.Clear();
        Start();
        Assert.Equal(new SnapshotFetched(_snapshot), await Fetch());
        Assert.Equal([present], _line.Asked);
    }

    [Fact]
    public async Task A_download_with_wrong_content_digest_or_size_is_discarded()
    {
        var file = _directory.IncomingFile(_snapshot.Id);
        await File.WriteAllBytesAsync(file, new byte[1000], Cancelled);
        Assert.Equal(new SnapshotNotFetched(_snapshot.Id), await Fetch());
        Assert.False(File.Exists(file));

        Assert.Equal(new SnapshotNotFetched(_snapshot.Id), await Fetch(_snapshot with { Digest = default }));
        Assert.Equal(new SnapshotNotFetched(_snapshot.Id), await Fetch(_snapshot with { Bytes = _snapshot.Bytes - 1 }));
        Assert.False(File.Exists(file));

        Assert.Equal(new SnapshotFetched(_snapshot), await Fetch());
    }

    [Fact]
    public async Task The_download_of_a_snapshot_that_no_longer_exists_fails_without_retries()
    {
        await StoreWorld.CreateSnapshot(_node.Snapshots);
        Assert.Equal(new SnapshotNotFetched(_snapshot.Id), await Fetch());
        Assert.Single(_line.Asked);
    }

    [Fact]
    public async Task A_download_that_keeps_failing_stops_after_a_limited_number_of_retries()
    {
        _line.Cut = _ => true;
        Assert.Equal(new SnapshotNotFetched(_snapshot.Id), await Fetch());
        Assert.InRange(_line.Asked.Count, 2, 20);
    }

    [Fact]
    public async Task A_download_deletes_older_partial_files_first_and_does_not_start_without_disk_space()
    {
        var other = _directory.IncomingFile(Guid.NewGuid());
        await File.WriteAllTextAsync(other, "?", Cancelled);
        _directory.Copies.FreeBytes = () => File.Exists(other) ? 0 : new StorageOptions().Reserve + _snapshot.Bytes - 1;
        Assert.Equal(new SnapshotNotFetched(_snapshot.Id), await Fetch());
        Assert.Empty(_line.Asked);

        _directory.Copies.FreeBytes = () => File.Exists(other) ? 0 : new StorageOptions().Reserve + _snapshot.Bytes;
        Assert.Equal(new SnapshotFetched(_snapshot), await Fetch());
    }

    [Fact]
    public async Task A_lack_of_disk_space_for_a_snapshot_is_logged_once()
    {
        _directory.Copies.FreeBytes = () => 0;
        await Fetch();
        await Fetch();

        Assert.Single(_log.Text.Split('\n'), line => line.ContainsAll("could not be fetched", "only 0 are free"));
    }

    [Fact]
    public async Task Fetching_a_newer_snapshot_cancels_the_download_in_progress()
    {
        _line.Hang = read => read >= 100_000;
        var first = Fetch();
        await Eventually.Holds(() => _line.Read >= 100_000);
        var newer = (await StoreWorld.CreateSnapshot(_node.Snapshots))!;
        _line.Hang = _ => false;

        Assert.Equal(new SnapshotFetched(newer), await Fetch(newer));
        Assert.Equal(new SnapshotNotFetched(_snapshot.Id), await first);
        Assert.Equal([_directory.IncomingFile(newer.Id)], Directory.EnumerateFiles(_directory.Incoming));
    }

    [Fact]
    public async Task The_snapshot_endpoint_serves_range_requests_and_requires_the_cluster_secret()
    {
        using var http = new HttpClient { BaseAddress = new(_node.Status.Address.PeerUrl) };
        using var part = await Get(http, _snapshot.Id, Secret, new(10, 19));
        Assert.Equal((HttpStatusCode.PartialContent, 10L), (part.StatusCode, part.Content.Headers.ContentLength));
        using var beyond = await Get(http, _snapshot.Id, Secret, new(_snapshot.Bytes, null));
        Assert.Equal(HttpStatusCode.RequestedRangeNotSatisfiable, beyond.StatusCode);
        using var unknown = await Get(http, Guid.NewGuid(), Secret, null);
        Assert.Equal(HttpStatusCode.NotFound, unknown.StatusCode);
        using var stranger = await Get(http, _snapshot.Id, "a secret of another cluster", null);
        Assert.Equal(HttpStatusCode.Unauthorized, stranger.StatusCode);
    }

    private static async Task<HttpResponseMessage> Get(HttpClient http, Guid id, string secret, System.Net.Http.Headers.RangeHeaderValue? range)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, PeerRoutes.Snapshot(id));
        new PeerSecret(secret).Show(request);
        request.Headers.Range = range;
        return await http.SendAsync(request, Cancelled);
    }

    private async Task<Input> Fetch(Snapshot? snapshot = null)
    {
        var answer = new TaskCompletionSource<Input>(TaskCreationOptions.RunContinuationsAsynchronously);
        _fetcher.Fetch(new(_peer, snapshot ?? _snapshot), answer.SetResult);
        return await answer.Task.WaitAsync(Eventually.Limit, Cancelled);
    }

    /// <param name="silence">How long a transfer may be silent; null for a long time.</param>
    private void Start(TimeSpan? silence = null, TimeProvider? clock = null)
    {
        _directory = DataDirectory.Open(Path.Combine(Folder, "n2"), "test");
        var peers = new PeerClient(
            new() { Name = "n2" },
            new() { Voters = { ["n1"] = _node.Status.Address.PeerUrl }, Secret = Secret },
            new() { BatchLimit = silence ?? Limit, ElectionSilence = TimeSpan.FromMilliseconds(100) },
            clock ?? TimeProvider.System,
            NullLogger<PeerClient>.Instance,
            () => new Channel(_line));
        var logs = new LoggerFactory([_log]);
        _open.Add(logs);
        _fetcher = new(peers, _directory, new(), TimeProvider.System, new Logger<SnapshotFetcher>(logs));
        _open.AddRange([_fetcher, peers, _directory]);
    }

    private void Stop()
    {
        _open.ForEach(o => o.Dispose());
        _open.Clear();
    }

    /// <summary>Injects faults into a response, depending on how many bytes have arrived.</summary>
    private sealed class FaultyConnection
    {
        private long _read;

        public Func<long, bool> Cut { get; set; } = _ => false;

        public Func<long, bool> Hang { get; set; } = _ => false;

        /// <summary>Called before each tenth of a megabyte.</summary>
        public Action Pause { get; set; } = () => { };

        /// <summary>The start offset of each request.</summary>
        public ConcurrentQueue<long> Asked { get; } = new();

        public long Read => Interlocked.Read(ref _read);

        public void Came(int bytes) => Interlocked.Add(ref _read, bytes);
    }

    private sealed class Channel(FaultyConnection line) : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            line.Asked.Enqueue(request.Headers.Range?.Ranges.Single().From ?? 0);
            var response = await base.SendAsync(request, cancellationToken);
            var content = new StreamContent(new Body(line, await response.Content.ReadAsStreamAsync(cancellationToken)));
            foreach (var (name, values) in response.Content.Headers)
            {
                content.Headers.TryAddWithoutValidation(name, values);
            }

            response.Content = content;
            return response;
        }
    }

    /// <summary>Reads from the inner stream. Its base class is only there for the members that a stream must have.</summary>
    private sealed class Body(FaultyConnection line, Stream inner) : MemoryStream
    {
        private long _read;
        private long _paused;

        public override bool CanSeek => false;

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (line.Cut(_read))
            {
                throw new IOException("cut");
            }

            if (line.Hang(_read))
            {
                await Task.Delay(Timeout.Infinite, cancellationToken);
            }

            if (_read >= _paused)
            {
                _paused += 100_000;
                line.Pause();
            }

            var read = await inner.ReadAsync(buffer, cancellationToken);
            line.Came(read);
            _read += read;
            return read;
        }

        protected override void Dispose(bool disposing)
        {
            inner.Dispose();
            base.Dispose(disposing);
        }
    }
}
