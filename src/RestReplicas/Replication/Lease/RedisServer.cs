using System.Net.Security;
using RestReplicas.Common;
using RestReplicas.Common.Credentials;
using StackExchange.Redis;

namespace RestReplicas.Replication.Lease;

/// <summary>
/// One of the independent Redis servers, with the operations that RedLock.net does not have. Most are short scripts. None throws: if the
/// server is stopped, frozen or unreachable, they all report that there was no answer.
/// </summary>
internal sealed partial class RedisServer : IAsyncDisposable
{
    /// <summary>
    /// Returns the token that the key has, and its time to live in milliseconds. It also writes, so that a read-only server is detected
    /// before the lease is needed. 'keepttl' would keep the time to live more simply, but Redis 5 does not know it.
    /// </summary>
    private const string ReadScript = """
        local held = redis.call('get', KEYS[1])
        if held then
            local left = redis.call('pttl', KEYS[1])
            if left > 0 then
                redis.call('set', KEYS[1], held, 'px', left)
            end
            return { held, left }
        end
        redis.call('set', KEYS[1], '', 'px', 1000)
        redis.call('del', KEYS[1])
        return { '', 0 }
        """;

    /// <summary>
    /// Renews the lease if the key has the given token, and sets the key if it is missing. Returns the same as <see cref="ReadScript"/>.
    /// 'pexpire' needs no memory, so the current leader can renew the lease on a full server.
    /// </summary>
    private const string ExtendScript = """
        local held = redis.call('get', KEYS[1])
        if not held then
            redis.call('set', KEYS[1], ARGV[1], 'px', ARGV[2])
        elseif held == ARGV[1] then
            redis.call('pexpire', KEYS[1], ARGV[2])
        else
            return { held, redis.call('pttl', KEYS[1]) }
        end
        return { ARGV[1], tonumber(ARGV[2]) }
        """;

    /// <summary>
    /// Deletes the key of the lease, or that of the record of its holder, if the value begins with the given token. Each key needs a call
    /// of its own, because all keys of a script must be in one hash slot.
    /// </summary>
    private const string RemoveScript = """
        local found = redis.call('get', KEYS[1])
        if found and string.find(found .. ' ', ARGV[1] .. ' ', 1, true) == 1 then
            return redis.call('del', KEYS[1])
        end
        return 0
        """;

    /// <summary>
    /// How long after the start a missing connection is not logged: the first connection is slow, because its code must be compiled.
    /// </summary>
    private static readonly TimeSpan StartupPeriod = TimeSpan.FromSeconds(5);

    private readonly RedisKey _key;
    private readonly RedisKey _holderKey;

    /// <summary>The channel on which nodes announce that they have released the lease.</summary>
    private readonly RedisChannel _events;
    private readonly Action<string> _heard;
    private readonly TimeSpan _limit;
    private readonly ConfigurationOptions _options;
    private readonly ILogger _logger;
    private readonly long _startedAt = Stopwatch.GetTimestamp();
    private bool _subscribed;
    private bool? _connected;

    /// <param name="lease">The lease's key, and the prefix of related names.</param>
    /// <param name="limit">The timeout of every call.</param>
    /// <param name="authority">An authority to trust for TLS, in addition to the system's.</param>
    /// <param name="heard">Called with every event. Must not block.</param>
    public RedisServer(
        string configuration, string lease, TimeSpan limit, CertificateAuthority? authority, Action<string> heard, ILogger logger)
    {
        _key = lease;
        _holderKey = $"{lease}-holder";
        _events = RedisChannel.Literal($"{lease}-events");
        _limit = limit;
        _heard = heard;
        _logger = logger;
        var options = RedisSettings.Read(configuration, limit);
        options.Tunnel = new RedisNameResolver();
        options.CertificateValidation += (sender, certificate, chain, errors) =>
        {
            var accepted = authority?.AcceptsAlso(certificate, chain, errors) ?? errors == SslPolicyErrors.None;
            CertificateProblem = accepted ? null
                : CertificateErrors.Explain(certificate, chain, errors, (sender as SslStream)?.TargetHostName, "Lease:Authority");
            return accepted;
        };
        Address = RedisSettings.Address(options);
        _options = options;
        Connecting = ConnectionMultiplexer.ConnectAsync(options.Clone());
    }

    public string Address { get; }

    /// <summary>Why the server's certificate is refused; null if it is accepted, or if TLS is not used.</summary>
    public string? CertificateProblem { get; private set; }

    /// <summary>The server's message if it would refuse the lease; null if it would grant it. One timeout does not change this.</summary>
    public string? Refusal { get; private set; }

    /// <summary>Whether the server responded to the last check, and sends events.</summary>
    public bool IsConnected => _connected == true;

    /// <summary>
    /// Completes soon, even if no server is reached, or a Sentinel knows none. After that, the library reconnects automatically.
    /// </summary>
    public Task<ConnectionMultiplexer> Connecting { get; private set; }

    /// <summary>Null until <see cref="Connecting"/> is complete.</summary>
    public ConnectionMultiplexer? Connection => Connecting is { IsCompletedSuccessfully: true } done ? done.Result : null;

    /// <summary>Checks whether the server responds and would grant the lease, and subscribes to its events.</summary>
    /// <returns>The holder of the lease. Null if it is free, if the server did not respond, or if it has no record of the holder.</returns>
    public async Task<LeaseHolder?> Check()
    {
        try
        {
            var (token, _) = await Holding(ReadScript);
            await Subscribe();
            RecordAnswer(refusal: null);
            _sinceRepair.Reset();
            if (_subscribed && _connected != true)
            {
                _connected = true;
                Connected(_logger, Address);
            }

            return await ReadHolder() is { } holder && holder.Token == token ? holder : null;
        }
        catch (Exception e)
        {
            // After any exception of the client library, the server counts as not connected.
            var message = RedisError.Message(e) ?? await Redirection() ?? await ReadRejection(e);
            await RecordFailure(message);
            if (_connected is not null || message is not null || Stopwatch.GetElapsedTime(_startedAt) > StartupPeriod)
            {
                if (message is null && _connected != false)
                {
                    NotConnected(_logger, Address, Reason(e));
                }

                _connected = false;
            }

            return null;
        }
    }

    /// <summary>Returns the token of the lease and its time to live. Null if there was no answer in time.</summary>
    public Task<StoredLease?> ReadLease() => Answer(() => Holding(ReadScript));

    /// <summary>Renews the lease if the token holds it, or if the key is missing. Null if there was no answer in time.</summary>
    public Task<StoredLease?> Extend(string token, TimeSpan ttl) =>
        Answer(() => Holding(ExtendScript, token, (long)ttl.TotalMilliseconds));

    /// <summary>Deletes the key if it has the token, and the record of its holder. False if there was no answer in time.</summary>
    public async Task<bool> GiveBack(string token)
    {
        var holder = Answer(() => Run(RemoveScript, _holderKey, token));
        var removed = await Answer(() => Run(RemoveScript, _key, token));
        await holder;
        return removed is not null;
    }

    /// <summary>Writes the record of the lease's holder. This is best effort, because the lease does not depend on the record.</summary>
    public Task Write(LeaseHolder holder, TimeSpan ttl) =>
        Answer(() => Call<object>(async database => await database.StringSetAsync(_holderKey, holder.ToString(), ttl)));

    /// <summary>Sends an event to all nodes that subscribe. This is best effort, too.</summary>
    public Task Publish(string message) => Answer(() => Call<object>(async database => await database.PublishAsync(_events, message)));

    public ValueTask DisposeAsync() => new(Close(Connecting));

    /// <summary>Subscribes once a connection exists. The client library repeats the subscription on every later connection.</summary>
    private async Task Subscribe()
    {
        var subscriber = (await Connecting).GetSubscriber();
        if (!_subscribed && subscriber.IsConnected(_events))
        {
            await Call(async _ =>
            {
                await subscriber.UnsubscribeAsync(_events); // removes the handler that a refused attempt leaves
                await subscriber.SubscribeAsync(_events, (_, message) => _heard(message!));
                return _subscribed = true;
            });
        }
    }

    /// <summary>
    /// Reads the error with which a member of a Redis Cluster redirects clients to the member that has the key. The client library follows
    /// the redirection, and reports only a connection failure if the second member cannot be reached.
    /// </summary>
    private async Task<string?> Redirection()
    {
        try
        {
            var known = (await Connecting).GetServers().FirstOrDefault(s => s is { IsConnected: true, ServerType: ServerType.Cluster });
            if (known is not null)
            {
                await Call(_ => known.ExecuteAsync(null, "GET", [_key], CommandFlags.NoRedirect));
            }

            return null;
        }
        catch (Exception e)
        {
            return RedisError.Message(e);
        }
    }

    /// <summary>
    /// Reads the error that a server in protected mode, or with too many clients, sends to each new connection before it closes it. The
    /// client library reports only that the connection was closed.
    /// </summary>
    private async Task<string?> ReadRejection(Exception failure)
    {
        if (failure is not RedisConnectionException)
        {
            return null;
        }

        try
        {
            using var timeout = new CancellationTokenSource(_limit);
            using var socket = await HostNames.Connect(_options.EndPoints[0], timeout.Token);
            var words = new byte[128];
            var read = await socket.ReceiveAsync(words, timeout.Token);
            return words[0] == '-' ? Encoding.ASCII.GetString(words, 1, read - 1).Split([" because", "\r\n"], default)[0] : null;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return null;
        }
    }

    private async Task<LeaseHolder?> ReadHolder() =>
        LeaseHolder.Parse(await Answer(() => Call(async database => (string?)await database.StringGetAsync(_holderKey) ?? "")));

    private async Task<StoredLease> Holding(string script, params RedisValue[] arguments)
    {
        var parts = (RedisResult[])(await Run(script, _key, arguments))!;
        return new((string)parts[0]!, TimeSpan.FromMilliseconds((long)parts[1]));
    }

    /// <summary>Does not use the client library's script cache, because that does not survive a restart of the server.</summary>
    private Task<RedisResult> Run(string script, RedisKey key, params RedisValue[] arguments) =>
        Call(database => database.ScriptEvaluateAsync(script, [key], arguments, CommandFlags.NoScriptCache));

    /// <summary>Applies the timeout exactly. The client library checks its own timeouts only periodically.</summary>
    private async Task<T> Call<T>(Func<IDatabase, Task<T>> call)
    {
        var connection = await Connecting.WaitAsync(_limit);
        return await call(connection.GetDatabase()).WaitAsync(_limit);
    }

    /// <summary>Returns the result of a call. Null if there was no answer in time.</summary>
    private async Task<T?> Answer<T>(Func<Task<T>> call)
        where T : class
    {
        try
        {
            return await call();
        }
        catch (Exception e)
        {
            // Any exception of the client library means that there was no answer. It documents few of them.
            NoAnswer(_logger, Address, e);
            return null;
        }
    }

    private static string Reason(Exception e) =>
        (e.InnerException ?? e) is RedisConnectionException c ? c.FailureType.ToString() : e.GetType().Name;

    [LoggerMessage(Level = LogLevel.Information, Message = "Redis {Address}: connected.")]
    private static partial void Connected(ILogger logger, string address);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Redis {Address}: not connected ({Reason}); trying again.")]
    private static partial void NotConnected(ILogger logger, string address, string reason);

    [LoggerMessage(Level = LogLevel.Debug, Message = "Redis {Address}: no answer.")]
    private static partial void NoAnswer(ILogger logger, string address, Exception reason);
}

/// <summary>The token that a server has, and its remaining time to live. The token is empty if the lease is free.</summary>
internal sealed record StoredLease(string Token, TimeSpan Remaining);
