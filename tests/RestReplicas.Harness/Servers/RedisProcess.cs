namespace RestReplicas.Harness.Servers;

/// <summary>
/// A real Redis that keeps nothing on disk, always on the same port: restarted, it is empty. Where redis-server is not installed, Garnet
/// stands in for it, and tests are skipped if they pass options or send commands for Redis's own administration.
/// </summary>
/// <param name="folder">For its log, and what it is asked to save.</param>
/// <param name="options">More of its command line, for example <c>--requirepass x</c>.</param>
internal sealed partial class RedisProcess(string host, int port, string folder, params string[] options) : IAsyncDisposable
{
    private const string Redis = "redis-server";

    private static readonly string[] Administration = ["ACL ", "CLIENT ", "CONFIG ", "EVAL ", "SAVE"];

    private ChildProcess? _process;
    private bool _ownsFolder;

    public int Port => port;

    public string Address { get; } = $"{host}:{port}";

    private string File { get; } = string.Create(CultureInfo.InvariantCulture, $"dump{port}.rdb");

    public ChildProcess Process => _process ?? throw new InvalidOperationException("Redis was not started.");

    /// <summary>One that runs, on a free port and in a folder of its own.</summary>
    public static async Task<RedisProcess> StartNew(params string[] options)
    {
        if (options.Length > 0)
        {
            Needs.Program(Redis);
        }

        var redis = new RedisProcess("127.0.0.1", Ports.Free(), TemporaryFolders.CreateFolder().FullName, options) { _ownsFolder = true };
        await redis.Start();
        return redis;
    }

    /// <summary>What it knows now, with the lease held for a long time yet, on disk: for a later start.</summary>
    public async Task SaveToDisk()
    {
        await Execute("PEXPIRE restreplicas:lease 60000");
        await Execute("SAVE");
    }

    public Task Start() => Start(remembering: false);

    public async Task Start(bool remembering)
    {
        if (!remembering)
        {
            System.IO.File.Delete(Path.Combine(folder, File));
        }

        if (_process is not null)
        {
            await _process.DisposeAsync();
        }

        string[] arguments =
        [
            "--port", port.ToString(CultureInfo.InvariantCulture), "--bind", host, "--protected-mode", "no", "--save", "", "--appendonly", "no",
            "--dir", folder, "--dbfilename", File, .. options,
        ];
        var log = Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"redis{port}.log"));
        _process = Needs.Find(Redis) is null && options.Length == 0
            ? new ChildProcess(Programs.DotNet, [Programs.Garnet, Address], log: log)
            : new ChildProcess(Redis, arguments, log: log);
        await Eventually.Holds(
            async () =>
            {
                Assert.False(_process.Ended, string.Join('\n', _process.Output));
                return await Try("PING") is { } answer && (answer == "PONG" || answer.StartsWith("NOAUTH", StringComparison.Ordinal));
            },
            () => $"Redis answers on port {port}");
    }

    /// <summary>One command, and the last line of its answer: a number, a string, empty for nil.</summary>
    public async Task<string> Execute(string command)
    {
        if (Administration.Any(word => command.StartsWith(word, StringComparison.Ordinal)))
        {
            Needs.Program(Redis);
        }

        return await Try(command) ?? throw new InvalidOperationException($"Redis did not answer {command}");
    }

    /// <summary>Until the node of that name holds the lease.</summary>
    public async Task LeaseHeldBy(string node)
    {
        var holder = "";
        await Eventually.Holds(async () => (holder = await LeaseHolder()) == node, () => $"{node} holds the lease on {Address}: {holder}");
    }

    /// <summary>
    /// The name of the node that holds the lease, empty for nobody. It stands in a note beside the lease, which names the token
    /// that it is about; nodes of earlier versions write 'name/token' into the lease itself.
    /// </summary>
    public async Task<string> LeaseHolder()
    {
        var token = await Execute("GET restreplicas:lease");
        return token.Contains('/', StringComparison.Ordinal) ? token.Split('/')[0]
            : (await Execute("GET restreplicas:lease-holder")).Split(' ') is [var noted, var node, ..] && noted == token ? node
            : "";
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
        {
            await _process.DisposeAsync();
        }

        if (_ownsFolder)
        {
            TemporaryFolders.Delete(folder);
        }
    }

    /// <summary>As an array of words, because Garnet reads no inline commands. Quotes keep words together.</summary>
    private static byte[] Encode(string command)
    {
        var words = Word().Matches(command).Select(word => word.Value.Trim('"')).ToList();
        var strings = words.Select(word => $"${Encoding.UTF8.GetByteCount(word)}\r\n{word}\r\n");
        return Encoding.UTF8.GetBytes($"*{words.Count}\r\n{string.Concat(strings)}");
    }

    [GeneratedRegex("\"[^\"]*\"|[^ ]+")]
    private static partial Regex Word();

    private async Task<string?> Try(string command)
    {
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(host, port);
            await client.GetStream().WriteAsync(Encode(command));
            using var reader = new StreamReader(client.GetStream());
            var answer = await reader.ReadLineAsync();
            return answer is "$-1" ? ""
                : answer?.StartsWith('$') == true ? await reader.ReadLineAsync()
                : answer?[Math.Min(1, answer.Length)..];
        }
        catch (Exception error) when (error is SocketException or IOException)
        {
            return null;
        }
    }
}
