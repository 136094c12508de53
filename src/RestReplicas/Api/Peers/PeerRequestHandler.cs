using Microsoft.AspNetCore.Http.Features;
using RestReplicas.Api.Access;
using RestReplicas.Api.Cluster;
using RestReplicas.Api.Limits;
using RestReplicas.Common.Credentials;
using RestReplicas.Common.Tracing;
using RestReplicas.Replication;
using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Headers;
using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Replication.Peers.Wire;
using RestReplicas.Replication.Snapshots;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Revocations;

namespace RestReplicas.Api.Peers;

/// <summary>Handles requests of peers: authenticates them, decodes the message and passes it to the node.</summary>
internal sealed class PeerRequestHandler(
    Node node,
    NodeReporter reporter,
    DocumentReader reader,
    SnapshotCreator snapshots,
    StreamUpgradeHandler upgrades,
    StreamReceiver streams,
    RevokedKeys revoked,
    PortMonitor ports,
    OtherClusterMonitor otherClusters,
    PeerSecret secret,
    NodeCredentials credentials,
    NodeOptions options,
    ClusterOptions cluster,
    ReplicationOptions replication,
    ILogger<PeerRequestHandler> log)
{
    private readonly PeerRefusals _refusals = new();

    // Step 5 of "The life of a write" (PROTOCOL.md): the leader's batch arrives at a follower.
    public async Task Serve(HttpContext context)
    {
        // The token is taken before the secret is checked, so that a stream misses no change.
        var credentialsChanged = credentials.ChangedForPeers;
        if (string.IsNullOrEmpty(credentials.ClusterSecret) && MayBeOfPage(context.Request))
        {
            context.Response.StatusCode = StatusCodes.Status403Forbidden;
            return;
        }

        if (!IsAuthenticated(context))
        {
            context.Response.StatusCode = StatusCodes.Status401Unauthorized;
            return;
        }

        var path = context.Request.Path.Value;
        var isGet = HttpMethods.IsGet(context.Request.Method);
        if (isGet && path == PeerRoutes.Status)
        {
            ports.RecordCall(context.Request.Headers[PeerClient.CallerHeader].ToString());
            var status = reporter.Describe();
            PeerStatusHeaders.Write(status, context.Response.Headers);
            var question = RestorePointQuestion.Parse(context.Request.Headers[RestorePointQuestion.Header]);
            if (question is not null && status.Damage is null && reader.HasState(question.Collection, question.At))
            {
                context.Response.Headers[RestorePointQuestion.ResponseHeader] = "true";
            }

            await context.Response.WriteAsJsonAsync(status, context.RequestAborted);
        }
        else if (isGet && path == PeerRoutes.Stream && HasName(context, out var follower))
        {
            await upgrades.Serve(context, new NodeName(follower), credentialsChanged);
        }
        else if (isGet && PeerRoutes.SnapshotAt(path) is { } id && snapshots.Open(id) is { } file)
        {
            await Results.Stream(file, "application/octet-stream", enableRangeProcessing: true).ExecuteAsync(context);
        }
        else if (isGet && PeerRoutes.EntryAt(path) is { } position && reader.AppliedEntry(position) is { } entry)
        {
            await Send(context, WireFormat.Encode(entry));
        }
        else if (HttpMethods.IsPost(context.Request.Method) && path == PeerRoutes.Revocations)
        {
            await AddRevocations(context);
        }
        else if (HttpMethods.IsPost(context.Request.Method) && path == PeerRoutes.VersionSearch)
        {
            await SearchVersions(context);
        }
        else if (HttpMethods.IsPost(context.Request.Method)
            && path is PeerRoutes.Append or PeerRoutes.PreVote or PeerRoutes.Vote
                or PeerRoutes.ReadIndex or PeerRoutes.Transfer or PeerRoutes.Announce)
        {
            await Answer(context, path);
        }
        else
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
        }
    }

    private static async Task Send(HttpContext context, ReadOnlyMemory<byte> bytes)
    {
        context.Response.ContentType = "application/octet-stream";
        context.Response.ContentLength = bytes.Length;
        await context.Response.BodyWriter.WriteAsync(bytes, context.RequestAborted);
    }

    private async Task SearchVersions(HttpContext context)
    {
        if (await Read(context) is { } query)
        {
            await context.RequestServices.GetRequiredService<VersionSearchHandler>().Serve(context, query.ToArray());
        }
    }

    private async Task AddRevocations(HttpContext context)
    {
        const int size = SHA256.HashSizeInBytes;
        if (context.Request.ContentLength is not { } length || length > size * Command.MaxRevocations || length % size != 0)
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
        }
        else if (await Read(context) is { } hashes)
        {
            revoked.Add(hashes.ToArray().Chunk(size).Select(hash => Convert.ToHexStringLower(hash)));
        }
    }

    private async Task Answer(HttpContext context, string path)
    {
        Request request;
        try
        {
            if (await Read(context) is not { } message)
            {
                return;
            }

            request = WireFormat.DecodeRequest(message);
            request = request with
            {
                Header = request.Header with
                {
                    MaxLevel = PeerLevel.Read(context.Request.Headers[PeerLevel.MaxLevelHeader]),
                    Level = PeerLevel.Read(context.Request.Headers[PeerLevel.LogHeader]),
                    Machine = MachineHeader.Read(context.Request.Headers[MachineHeader.Name]),
                },
            };
            if (PeerRoutes.For(request) != path)
            {
                throw new WireFormatException($"a {request.GetType().Name} on {path}");
            }

            if (request.Header.MaxLevel < cluster.MinLevel)
            {
                throw new WireFormatException(PeerLevel.TooOld);
            }
        }
        catch (WireFormatException e)
        {
            if (_refusals.Add(SenderOf(context), e.Message))
            {
                log.RequestGarbled(NameOf(context), context.Connection.RemoteIpAddress, e.Message);
                node.ReportError($"{NameOf(context)} sent a request that this node cannot read: {e.Message}.");
            }

            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            await context.Response.WriteAsync(e.Message, context.RequestAborted);
            return;
        }

        ForgetRefusal(context);
        if (request is AppendRequest append)
        {
            request = append with { KeepAfter = CatchUpHeaders.ReadNumber(context.Request.Headers[CatchUpHeaders.KeepAfter]) };
            context.Features.GetRequiredFeature<OpenConnection>().Leader = request.Header.From;
        }

        if (await HandleTraced(context, request) is not { } response)
        {
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            return;
        }

        if (response is AppendResponse && request.Header.Cluster is { } id)
        {
            node.RecordLineage(id, context.Request.Headers[PeerStatusHeaders.RestoredFromHeader]);
            if (CatchUpHeaders.ReadNumber(context.Request.Headers[TimeHeader.Name]) is { } time)
            {
                node.ExpiryClock.RecordHeartbeat(time);
            }

            if (context.Request.Headers[StreamProtocol.InvitationHeader] is [{ } invitation])
            {
                streams.Accept(request.Header.From, invitation, needsTls: context.Request.IsHttps);
            }
        }

        if (request is AnnounceRequest announcement && response is RefusedResponse { Why: RequestRefusal.OtherCluster })
        {
            otherClusters.Record(announcement);
        }

        if (response is AppendResponse { Receiving: { } receipt })
        {
            context.Response.Headers[CatchUpHeaders.Receiving] = CatchUpHeaders.Text(receipt);
        }
        else if (response is AnnounceResponse)
        {
            context.Response.Headers[AddressList.Header] = AddressList.FormatHeader(node.KnownPeers);
        }

        context.Response.Headers[PeerLevel.MaxLevelHeader] = PeerLevel.Text(response.Header.MaxLevel);
        context.Response.Headers[MachineHeader.Name] = response.Header.Machine is { } machine ? MachineHeader.Text(machine) : null;
        await Send(context, WireFormat.Encode(response));
    }

    /// <summary>Ends the spans before the answer is sent, so that no trace shows a write as answered before it was durable.</summary>
    private async Task<Response?> HandleTraced(HttpContext context, Request request)
    {
        var traces = context.Request.Headers[BatchSpans.Header];
        using var spans = request is AppendRequest ? BatchSpans.Receive(traces, node.Status.Name) : null;
        return await node.HandlePeerRequest(request, context.RequestAborted);
    }

    /// <summary>Allocates the announced length, up to the limit. Returns null and sets the status if it refuses the request.</summary>
    private async Task<ReadOnlyMemory<byte>?> Read(HttpContext context)
    {
        if (context.Request.ContentLength is not { } length)
        {
            context.Response.StatusCode = StatusCodes.Status411LengthRequired;
            return null;
        }

        if (length > replication.MessageBytes)
        {
            context.Response.StatusCode = StatusCodes.Status413PayloadTooLarge;
            return null;
        }

        var body = GC.AllocateUninitializedArray<byte>((int)length);
        try
        {
            await context.Request.Body.ReadExactlyAsync(body, context.RequestAborted);
            return body;
        }
        catch (IOException)
        {
            context.Abort(); // the peer has stopped sending
            return null;
        }
    }

    /// <summary>Whether a browser may have sent the request. Without a secret, a page could send all that a node does.</summary>
    private bool MayBeOfPage(HttpRequest request)
    {
        var host = request.Host.Host;
        var isForeign = HostKinds.MayBeForeign(host) && !cluster.Voters.Values.Append(options.PeerUrl).Any(HasHost);
        return isForeign || request.Headers.Origin.Count > 0 || request.Headers.ContainsKey(PageRequests.Site);

        bool HasHost(string url) => new Uri(url).Host.Equals(host, StringComparison.OrdinalIgnoreCase);
    }

    private bool IsAuthenticated(HttpContext context)
    {
        if (secret.IsShownIn(context.Request.Headers))
        {
            context.Features.GetRequiredFeature<OpenConnection>().IsAuthenticated = true;
            return true;
        }

        if (_refusals.Add(SenderOf(context), "secret"))
        {
            var sender = ClaimedNameOf(context);
            log.SecretRefused(sender, context.Connection.RemoteIpAddress);
            node.ReportError(
                $"Refused {sender}, from {AddressOf(context)}: it did not send the cluster secret. "
                + "All nodes need the same Cluster:Secret.");
        }

        return false;
    }

    private void ForgetRefusal(HttpContext context)
    {
        if (_refusals.Remove(SenderOf(context)))
        {
            log.RequestAccepted(NameOf(context), context.Connection.RemoteIpAddress);
        }
    }

    /// <summary>Describes the sender of a request without the secret. It is not necessarily the node whose name it sends.</summary>
    private static string ClaimedNameOf(HttpContext context) =>
        HasName(context, out var name) ? $"a node that calls itself {name}" : "a client without a name";

    private static string SenderOf(HttpContext context) => $"{NameOf(context)} from {AddressOf(context)}";

    private static IPAddress? AddressOf(HttpContext context) =>
        context.Connection.RemoteIpAddress is { IsIPv4MappedToIPv6: true } mapped ? mapped.MapToIPv4() : context.Connection.RemoteIpAddress;

    /// <summary>Returns the name that the peer claims. It is not verified, so use it only in the log.</summary>
    private static string NameOf(HttpContext context) => HasName(context, out var name) ? name : "a client without a name";

    private static bool HasName(HttpContext context, out string name)
    {
        name = context.Request.Headers[PeerSecret.FromHeader].ToString();
        return NodeName.IsValid(name);
    }
}
