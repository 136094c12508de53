using Microsoft.Extensions.Logging.Abstractions;
using RestReplicas.Replication.Status;

namespace RestReplicas.Tests.Replication.Status;

public sealed class AbsentLearnersTests
{
    private readonly NodeWarnings _warnings = new(NullLogger.Instance);
    private readonly AbsentLearners _absent;

    public AbsentLearnersTests() => _absent = new(_warnings);

    [Fact]
    public void A_dropped_learner_is_noted_until_it_returns()
    {
        Assert.Empty(Update(minute: 0, followers: "n2 r1"));
        Assert.Equal(["r1"], Update(minute: 1, followers: "n2"));
        Assert.Empty(_warnings.Messages);
        Assert.Empty(Update(minute: 2, followers: "n2 r1"));
    }

    [Fact]
    public void The_note_ends_after_a_day()
    {
        Update(minute: 0, followers: "r1");
        Update(minute: 1, followers: "");

        Assert.Equal(["r1"], Update(minute: 1440, followers: ""));
        Assert.Empty(Update(minute: 1441, followers: ""));
    }

    [Fact]
    public void The_note_ends_with_the_leadership()
    {
        Update(minute: 0, followers: "r1 r2");
        Update(minute: 1, followers: "r2");

        Assert.Empty(Update(minute: 2, followers: "", leads: false));
        Assert.Empty(Update(minute: 3, followers: ""));
    }

    [Fact]
    public void A_voter_that_is_removed_and_then_stopped_is_not_noted()
    {
        Update(minute: 0, followers: "n2 n3", voters: "n1 n2 n3");
        Update(minute: 1, followers: "n2 n3");

        Assert.Empty(Update(minute: 2, followers: "n2"));
    }

    [Fact]
    public void The_number_of_notes_is_limited()
    {
        for (var i = 0; i < 100; i++)
        {
            Update(minute: i, followers: $"r{i}");
        }

        Assert.Equal(32, _warnings.Findings.Count());
    }

    /// <summary>Returns the nodes that are noted afterwards.</summary>
    private List<string?> Update(int minute, string followers, string voters = "n1 n2", bool leads = true)
    {
        _absent.Update(leads, Names(voters), Names(followers), TimeSpan.FromMinutes(minute));
        return [.. _warnings.Findings.Select(finding => finding.About)];

        static HashSet<NodeName> Names(string list) =>
            [.. list.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(name => new NodeName(name))];
    }
}
