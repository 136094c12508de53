using RestReplicas.Operations.Common;

namespace RestReplicas.CommandLine.Tests.Export;

public sealed class OrderedWorkTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(10_000)]
    public void The_results_have_the_order_of_the_items(int count) => Assert.Equal(
        Enumerable.Range(1, count), OrderedWork.Select(Enumerable.Range(0, count), bytesOf: _ => 1000, number => number + 1));

    [Fact]
    public void Only_a_few_large_items_are_read_ahead()
    {
        var read = 0;
        var items = Enumerable.Range(0, 1000).Select(_ => ++read);

        Assert.Equal(1, OrderedWork.Select(items, bytesOf: _ => 1 << 20, number => number).First());
        Assert.InRange(read, 1, 10);
    }

    [Fact]
    public void An_error_of_the_conversion_reaches_the_caller() => Assert.Throws<FormatException>(
        () => OrderedWork.Select<int, int>([1], bytesOf: _ => 1, _ => throw new FormatException()).ToList());
}
