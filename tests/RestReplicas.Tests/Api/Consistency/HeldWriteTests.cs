using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Tests.Api.Consistency;

public sealed class HeldWriteTests
{
    [Fact]
    public void The_429_names_the_size_from_which_a_write_is_large()
    {
        var problem = Assert.IsType<Problem>(WriteResponse.Of(write: null!, new WriteResult.TooSlow { WasHeld = true }));

        Assert.Contains("32 documents or 32 KiB", problem.Detail, StringComparison.Ordinal);
    }
}
