using RestReplicas.Model.Aggregations;
using RestReplicas.Tests.Documents.Patches;

namespace RestReplicas.Tests.Model.Aggregations;

public class NumberTotalsTests
{
    [Theory]
    [InlineData("100 84.03361344537815126050420168 42.016806722689075630252100840", "226.050420168067226890756302520")]
    [InlineData("500 5.551115123125783e-17", "500.00000000000000005551115123125783")]
    [InlineData("1e399 0.5 -1e399", "0.5")]
    [InlineData("999999999999999999 9999999999999999999", "10999999999999999998")]
    [InlineData("1.50e1 1E+2 -0.000", "115.000")]
    public void A_sum_is_exact_and_has_the_most_decimal_places_of_its_numbers(string numbers, string sum) =>
        Assert.Equal(sum, Total(numbers.Split(' ')).Sum);

    [Theory]
    [InlineData("9e399", true)]
    [InlineData("-9e399", true)]
    [InlineData("1e-400", true)]
    [InlineData("4.9406564584124654e-324", true)]
    [InlineData("1e400", false)]
    [InlineData("1.0e-400", false)]
    [InlineData("0e-401", false)]
    [InlineData("0e99999999999999999999", false)]
    [InlineData("1e-99999999999999999999", false)]
    public void A_number_is_added_exactly_if_increment_takes_it(string number, bool isTaken)
    {
        Assert.Equal(isTaken, Patched.SyntaxFault($$"""[{"op":"increment","path":"/n","value":{{number}}}]""") is null);
        Assert.Equal(isTaken ? 1 : 0, Total(number).Count);
    }

    [Fact]
    public void A_sum_may_have_more_digits_than_its_numbers()
    {
        var totals = Total("9e399", "9e399", "1e-400");
        var zeros = new string('0', 399);
        Assert.Equal($"18{zeros}.{zeros}1", totals.Sum);
        Assert.Equal($"6{zeros}.{zeros}03333333333333333", totals.Average);
    }

    [Theory]
    [InlineData("2 1e30 -1e-30", "-0.000000000000000000000000000001", "1000000000000000000000000000000")]
    [InlineData("1 1.00000000000000000000000000000001", "1", "1.00000000000000000000000000000001")]
    [InlineData("1.0 1 1.00", "1.00", "1.0")]
    public void The_minimum_and_the_maximum_are_exact(string numbers, string minimum, string maximum)
    {
        var totals = Total(numbers.Split(' '));
        Assert.Equal((minimum, maximum), (totals.Minimum, totals.Maximum));
    }

    [Fact]
    public void An_exponent_may_begin_with_many_zeros()
    {
        var totals = Total($"1.50e{new string('0', 100_000)}1", "2");
        Assert.Equal(("17.0", "15.0"), (totals.Sum, totals.Maximum));
    }

    private static NumberTotals Total(params string[] numbers)
    {
        var totals = new NumberTotals();
        Array.ForEach(numbers, number => totals.Add(Encoding.UTF8.GetBytes(number)));
        return totals;
    }
}
