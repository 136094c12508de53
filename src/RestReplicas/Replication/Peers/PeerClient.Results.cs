using System.Security.Authentication;
using RestReplicas.Replication.Peers.Transport;
using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Replication.Peers;

/// <summary>Reports the result of each exchange to the replica, and changes of a peer's state to operators.</summary>
public sealed partial class PeerClient
{
    /// <summary>Waits for the result of an exchange, updates the peer's state, and informs the replica. Every exchange ends here.</summary>
    private async Task CompleteExchange(PeerLink link, Uri url, Send send, Task<Response?> exchange, Action<Input> answer)
    {
        Response? response = null;
        try
        {
            response = await exchange;
            if (response is not null)
            {
                var otherCluster = response is RefusedResponse { Why: RequestRefusal.OtherCluster };
                UpdatePeerState(link, otherCluster ? PeerState.OtherCluster : PeerState.Answers);
                if (otherCluster)
                {
                    OtherClusterReported?.Invoke(link.Name);
                }
            }
        }
        catch (NotPeerPortException)
        {
            UpdatePeerState(link, PeerState.NotPeerPort, url.OriginalString);
        }
        catch (HttpRequestException e) when (e.StatusCode == HttpStatusCode.Unauthorized)
        {
            UpdatePeerState(link, PeerState.RefusesSecret);
        }
        catch (HttpRequestException e) when (e.InnerException is AuthenticationException untrusted)
        {
            UpdatePeerState(link, PeerState.Untrusted, untrusted.GetBaseException().Message); // .NET 11 wraps the reason
        }
        catch (WireFormatException e)
        {
            UpdatePeerState(link, PeerState.Malformed, e.Message);
        }
        catch (Exception e)
        {
            // Any other exception is an outage. The replica is notified, and no exception may escape.
            UpdatePeerState(link, PeerState.Silent, $"tried {url.OriginalString}: {e.Message}");
        }

        if (response is not null && response.Header.From != link.Name)
        {
            link.Urls.RecordOtherNode(url);
        }
        else if (!send.IsBatch && response is null or RefusedResponse { Why: RequestRefusal.OtherCluster })
        {
            link.Urls.RecordFailure(url);
        }

        answer(response is null ? new RequestFailed(send.To, send.Sequence) : new ResponseReceived(send.To, send.Sequence, response));
    }

    private void UpdatePeerState(PeerLink link, PeerState state, string? detail = null)
    {
        var changed = link.Notice(state);
        if (state == PeerState.Untrusted)
        {
            // Warn even if the peer was untrusted before, because the reason may have changed.
            WarningChanged?.Invoke(link.TlsTopic, new Diagnostic($"{link.Name} at {link.Url?.OriginalString} {detail}."));
            return;
        }

        if (!changed)
        {
            return;
        }

        WarningChanged?.Invoke(link.TlsTopic, null);
        switch (state)
        {
            case PeerState.Answers:
                _log.PeerAnswers(link.Name);
                break;
            case PeerState.RefusesSecret:
                _log.PeerRefusesSecret(link.Name, link.Url);
                ErrorReported?.Invoke($"{link.Name} refuses this node's Cluster:Secret.");
                break;
            case PeerState.NotPeerPort:
                _log.NotPeerPort(link.Name, detail);
                ErrorReported?.Invoke($"The address of {link.Name}, {detail}, is not a peer port.");
                break;
            case PeerState.OtherCluster:
                _log.PeerOfOtherCluster(link.Name, link.Url);
                ErrorReported?.Invoke($"{link.Name} belongs to another cluster.");
                break;
            case PeerState.Malformed:
                _log.PeerMalformed(link.Name, detail);
                ErrorReported?.Invoke($"{link.Name} sent a response that this node cannot read: {detail}.");
                break;
            default:
                _log.PeerSilent(link.Name, detail);
                break;
        }
    }
}
