using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using RestReplicas.Client;
using static RestReplicas.Clients.Tests.DotNet.ScriptedNodes;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>The consistency of reads whose call names none.</summary>
public sealed class DefaultConsistencyTests
{
    private readonly Func<RecordedRequest, HttpResponseMessage> _empty = _ => Answer(HttpStatusCode.OK, """{"items":[]}""");

    [Fact]
    public async Task Every_read_is_linearizable_by_default()
    {
        using var nodes = new ScriptedNodes(_empty) { Options = { Consistency = default } };
        var counters = nodes.Store().WithActor("ann").Collection<Counter>("counters");

        await counters.GetAsync("a", cancellationToken: Cancelled);
        await counters.GetManyAsync(["a"], cancellationToken: Cancelled);
        await counters.ListAsync(cancellationToken: Cancelled).ToListAsync(Cancelled);
        await counters.Where(c => c.Count != 1).AnyAsync(Cancelled); // and the search for other forms
        await counters.Query().CountAsync(Cancelled);

        Assert.Equal(6, nodes.Received.Count(got => got.Target.Contains("consistency=linearizable", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task The_consistency_of_a_call_wins()
    {
        using var nodes = new ScriptedNodes(_empty) { Options = { Consistency = ReadConsistency.Linearizable } };
        var counters = nodes.Counters();

        await counters.GetAsync("a", ReadConsistency.Session, Cancelled);
        await counters.Query().WithConsistency(ReadConsistency.Local).ToListAsync(Cancelled);
        await counters.ListAsync($"maxStaleness=5", cancellationToken: Cancelled).ToListAsync(Cancelled);

        Assert.Equal(
            ["/v1/counters/a", "/v1/counters?consistency=local", "/v1/counters?maxStaleness=5"], nodes.Received.Select(got => got.Target));
    }

    [Fact]
    public async Task A_weak_default_does_not_apply_to_the_reads_before_a_write()
    {
        using var nodes = new ScriptedNodes(_empty) { Options = { Consistency = ReadConsistency.Local } };
        var counters = nodes.Counters();

        await counters.Where(c => c.Owner != "ann").DeleteAsync(cancellationToken: Cancelled);
        await counters.UpdateAsync("a", c => c with { Count = 1 }, cancellationToken: Cancelled);

        Assert.Contains(nodes.Received, got => got.Target == "/v1/counters/_find");
        Assert.DoesNotContain(nodes.Received, got => got.Target.Contains("local", StringComparison.Ordinal));
    }

    [Fact]
    public void The_history_cannot_be_the_default() =>
        Assert.Throws<ArgumentException>(() => new ReplicaStoreOptions { Consistency = ReadConsistency.AsOf(DateTimeOffset.UnixEpoch) });

    [Theory]
    [InlineData("RestReplicas:Consistency", "")]
    [InlineData("ConnectionStrings:RestReplicas", "Endpoint=http://n1;Consistency=")]
    public void The_default_is_a_setting(string setting, string prefix)
    {
        Assert.Equal(ReadConsistency.Session, Read("session").Consistency);
        Assert.Equal(ReadConsistency.Linearizable, Read("").Consistency);
        Assert.Empty(Read("Local").IgnoredSettings);
        Assert.StartsWith(setting, Assert.Throws<FormatException>(() => Read("strong")).Message, StringComparison.Ordinal);

        ReplicaStoreOptions Read(string value)
        {
            var services = new ServiceCollection();
            services.AddRestReplicas(new ConfigurationBuilder().AddInMemoryCollection([new(setting, prefix + value)]).Build());
            return services.BuildServiceProvider().GetRequiredService<IOptions<ReplicaStoreOptions>>().Value;
        }
    }
}
