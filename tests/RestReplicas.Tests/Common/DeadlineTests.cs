using RestReplicas.Common;

namespace RestReplicas.Tests.Common;

public sealed class DeadlineTests
{
    [Fact]
    public void AtMost_returns_the_smaller_of_the_remaining_time_and_the_given_limit()
    {
        var deadline = Deadline.After(TimeSpan.FromMinutes(10));
        Assert.Equal(TimeSpan.FromSeconds(1), deadline.AtMost(TimeSpan.FromSeconds(1)));
        Assert.InRange(deadline.AtMost(TimeSpan.FromHours(1)), TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(10));
        Assert.Equal(TimeSpan.Zero, Deadline.After(TimeSpan.Zero).AtMost(TimeSpan.FromHours(1)));
    }
}
