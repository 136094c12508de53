using Microsoft.AspNetCore.Http;
using RestReplicas.Api.Cluster;

namespace RestReplicas.Tests.Api.Cluster;

public sealed class BackupTests : FolderTest
{
    [Fact]
    public async Task A_cancelled_backup_request_does_not_block_the_next_backup()
    {
        await using var node = await WebNode.StartAlone(Folder);
        using var leaving = new CancellationTokenSource();
        var free = node.Data.Copies.FreeBytes;
        node.Data.Copies.FreeBytes = () => // asked before the copy begins
        {
            leaving.Cancel();
            return free();
        };
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => node.Services.GetRequiredService<BackupHandler>().Answer(new DefaultHttpContext { RequestAborted = leaving.Token }));
        node.Data.Copies.FreeBytes = free;

        (await node.Get("/cluster/backup")).Is(200);
    }

    [Fact]
    public async Task A_backup_refused_for_lack_of_disk_space_gets_507_and_is_logged()
    {
        await using var node = await WebNode.StartAlone(Folder, ("Logging:LogLevel:RestReplicas", "Warning"), ("Logging:Console:LogLevel:Default", "None"));
        var log = node.CaptureLog();
        node.Data.Copies.FreeBytes = () => 0;

        var refused = (await node.Get("/cluster/backup")).IsProblem(507, "storage-full");

        Assert.Contains(refused.Field("detail")!, log.Text, StringComparison.Ordinal);
    }
}
