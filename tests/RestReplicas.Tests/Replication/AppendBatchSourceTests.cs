using RestReplicas.Replication;
using RestReplicas.Tests.Replication.Peers;
using RestReplicas.Tests.Storage;

namespace RestReplicas.Tests.Replication;

public sealed class AppendBatchSourceTests
{
    [Fact]
    public void A_batch_of_entries_is_not_sent_if_the_log_was_truncated_after_the_batch_was_requested()
    {
        using var world = new StoreWorld();
        var tail = new LogTail(maxBytes: 1000, lastIndex: 7);
        var source = new AppendBatchSource(tail, world.Store, maxBytes: 1000);
        tail.Take(new(1, null, null, [Messages.Entry(8, [1])]));
        var asked = (AppendRequest)Messages.Requests["heartbeat"];
        var era = source.Era;
        Assert.Equal(8, Assert.Single(source.Fill(asked, through: 8, era)!.Entries).Index);

        tail.Take(new(2, null, RemoveFrom: 8, [Messages.Entry(8, [2])])); // another leader's

        Assert.Null(source.Fill(asked, through: 8, era));
        Assert.NotNull(source.Fill(asked, through: 8, source.Era));
    }
}
