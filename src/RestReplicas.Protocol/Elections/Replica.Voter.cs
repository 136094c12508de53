namespace RestReplicas.Protocol;

/// <summary>Voters: grant or refuse pre-votes and votes (PROTOCOL.md, Becoming leader).</summary>
public sealed partial class Replica
{
    // Steps 3 and 4 of PROTOCOL.md, The life of a failover, as a voter sees them.
    private void OnVoteRequest(long correlation, VoteRequest request)
    {
        var candidate = request.Header;
        var refusal = RefuseVote(request);
        if (refusal is null && !request.PreVote && _local.VotedFor != candidate.Disk)
        {
            VoteFor(candidate);
        }

        var silence = refusal != VoteRefusal.HeardLeader ? TimeSpan.Zero : _contact?.TimeUntilMayBeGone() ?? Options.ElectionSilence;
        var omits = refusal is not null && _local.Configurations.HasRemoved(candidate, request.Last.Index, _local.Commit);
        ReplyWhenSaved(
            _local.TermTicket, correlation, () => new VoteResponse(Header, Wall, request.PreVote, refusal, silence, _local.IsEmpty, omits));
        if (refusal == VoteRefusal.LogBehind && _candidacy.LastFailure is not null)
        {
            // Campaign immediately. The candidate cannot win, because its log is behind. And it has lost its leader, so it will no longer
            // refuse this node's request for a vote with HeardLeader.
            _candidacy.Wait(TimeSpan.Zero);
            RetryLeaseNow();
        }
    }

    private VoteRefusal? RefuseVote(VoteRequest request) =>
        HasRecentLeader && !request.Ordered ? VoteRefusal.HeardLeader
        : request.Last < Log.Last ? VoteRefusal.LogBehind
        : request.Bootstrap is { } voters && !voters.SequenceEqual(BootstrapVoters) ? VoteRefusal.OtherVoters
        : request.Bootstrap is not null && !_local.IsEmpty ? VoteRefusal.NotEmpty
        : request.Header.Term == _local.Term && _local.VotedFor is { } voted && voted != request.Header.Disk ? VoteRefusal.AlreadyVoted
        : null;

    private void VoteFor(Header candidate)
    {
        Ensure.That(candidate.Term == _local.Term, "a vote is given in the term that was asked for");
        if (_campaign is not null)
        {
            BecomeFollower(_local.Term, $"{candidate.From} has the vote");
        }

        _local.RaiseTerm(_local.Term, candidate.Disk);
        _candidacy.Wait(_local.Jitter.Next(Options.CampaignLimit));
    }
}
