using RestReplicas.Common;
using RestReplicas.Documents.Guard;
using RestReplicas.Replication;
using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Headers;
using RestReplicas.Scheduling;
using RestReplicas.Storage;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.Erasures;

/// <summary>Searches the versions of all nodes, because each node trims its own history and log.</summary>
public sealed class VersionFinder(Node node, PeerClient peers, DocumentReader reader, QueryRunner queries, RuleRunner guard)
{
    internal const int StepDocuments = 200;

    private static readonly QueryLimits PageLimits =
        new(StepDocuments, Rows: null, Bytes: null, PageBytes: 1 << 20) { Time = TimeSpan.FromMilliseconds(200) };

    private static readonly TimeSpan MinPeerTime = TimeSpan.FromSeconds(1);

    /// <summary>Returns null if this node has found damage.</summary>
    /// <exception cref="NoTurnException">The deadline has passed before the search could begin.</exception>
    public async Task<VersionPage?> SearchHere(ClientId client, GuardedQuery search, VersionQuestion question, Deadline deadline)
    {
        try
        {
            var (page, versions) = await queries.RunOnce(client, deadline, pause =>
                reader.SearchVersions(search.Query with { Limits = PageLimits with { Pause = pause } }, question.After));
            return page.Matches is [] || !question.IsFirst ? page : page with { Refusal = await Judge(client, search, versions, deadline) };
        }
        catch (RefusedQueryException e)
        {
            return new VersionPage(Matches: [], question.After) { Refusal = new RefusedFilter(e.Parameter, e.Message) };
        }
        catch (DamagedStateException e)
        {
            node.ReportDamage(e.Damage);
        }
        catch (DamagedEntryException e)
        {
            node.RepairEntry(e.Index);
        }

        return null;
    }

    /// <summary>Returns the next matches, as far as all nodes have searched. A node that fails is recorded, and left out.</summary>
    internal async Task<VersionPage> SearchAll(ClientId client, Erasure erasure, Deadline deadline)
    {
        var status = node.Status;
        var voters = status.View.Configuration!.Voters.Select(voter => voter.Name);
        var all = voters.Union(status.View.Followers.Select(follower => follower.Name)).Union(status.View.AbsentLearners ?? []);
        var names = all.Where(name => !erasure.Unsearched.Contains(name.Value)).ToList();
        var question = new VersionQuestion(erasure.Collection, erasure.Position, status.Applied.Index, IsFirst: !erasure.HasMatched);
        var peerTime = TimeSpan.FromTicks(Math.Max(MinPeerTime.Ticks, deadline.Limit.Ticks / 3));
        var responses = await Task.WhenAll(names.Select(name => name == status.Name
            ? SearchHere(client, erasure.Search, question, deadline)
            : peers.SearchVersions(name, question, erasure.Text, peerTime)));
        erasure.Unsearched.UnionWith(names.Where((_, number) => responses[number] is null).Select(name => name.Value));
        return Merge([.. responses.OfType<VersionPage>()]);
    }

    private static VersionPage Merge(List<VersionPage> pages)
    {
        var through = pages.Select(page => page.Through).Min(VersionPosition.Order) ?? VersionPosition.End;
        var matches = pages.SelectMany(page => page.Matches).Where(match => VersionPosition.Order.Compare(match.At, through) <= 0);
        return new VersionPage([.. matches.DistinctBy(match => match.Id)], through)
        {
            Refusal = pages.Find(page => page.Refusal is not null)?.Refusal,
        };
    }

    /// <summary>Judges by the first matching versions and all current documents. Their content never leaves this node.</summary>
    private async ValueTask<RefusedFilter?> Judge(
        ClientId client, GuardedQuery search, IReadOnlyList<StoredDocument> versions, Deadline deadline) =>
        await guard.Judge(client, search, GuardPlace.Start, deadline, versions) switch
        {
            Verdict.Refused(var parameter, var detail) => new RefusedFilter(parameter, detail),
            Verdict.Passed => null,
            Verdict.Unfinished { Place.After: not "" } => new RefusedFilter(
                "timeout",
                "The guard has not finished its search for a mistake in the filters, so nothing was erased. Allow more milliseconds with "
                + "timeout in the URL, such as timeout=60000, or confirm the filters with \"all\": true."),
            _ => throw new NoTurnException(),
        };
}
