using System.Reflection;

namespace RestReplicas.Tests.Findings;

/// <summary>The strings are those of 1.0.2216. They are written out, so that a change of the constants fails here.</summary>
public sealed class ReleasedFindingsTests
{
    [Theory]
    [InlineData("This node has no data, and is checking whether its backup location has any.", "checks-location")]
    [InlineData("This node has no data, and starts no empty cluster, because /b has backups of 'c'. Restore them.", "holds-bootstrap")]
    [InlineData("Redis r refuses connections. Until then nobody can become leader (Lease:OnLoss is StepDown).", "prevents-leading")]
    [InlineData("The disk is slow.", null)]
    public void The_warning_of_an_earlier_release_gets_its_effect(string warning, string? effect)
    {
        Assert.Equal(effect, Assert.Single(ReleasedFindings.Complete(findings: null, [warning])).Effect);
        Assert.Equal(effect, Assert.Single(ReleasedFindings.Complete([new("any", "warning", warning)], [warning])).Effect);
    }

    [Fact]
    public void The_words_of_a_typed_finding_have_no_effect()
    {
        var finding = new Diagnostic(ReleasedFindings.ChecksLocation).Under(Topics.Disk);

        Assert.Null(Assert.Single(ReleasedFindings.Complete([finding], [finding.Detail])).Effect);
    }

    [Theory]
    [InlineData("log gap", "backups")]
    [InlineData("lease-connection", "redis")]
    [InlineData("peer-port-n2", "peer-ports")]
    [InlineData("certificate-public", "credentials")]
    [InlineData("of a later release", "nodes")]
    public void The_finding_of_an_earlier_release_gets_its_check_and_its_two_parts(string topic, string check)
    {
        var finding = Assert.Single(ReleasedFindings.Complete([new(topic, "warning", "It is 1.5 s late. Wait. Then look.")], []));

        Assert.Equal((check, "It is 1.5 s late.", "Wait. Then look."), (finding.Check, finding.Problem, finding.Advice));
    }

    [Fact]
    public void No_two_topics_share_a_name()
    {
        var topics = typeof(Topics).GetFields(BindingFlags.Public | BindingFlags.Static).Select(field => field.GetValue(null));

        Assert.Distinct(topics.OfType<Topic>().Select(topic => topic.Name));
    }
}
