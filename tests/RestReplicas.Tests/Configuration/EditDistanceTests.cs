using RestReplicas.Configuration.Loading;

namespace RestReplicas.Tests.Configuration;

public sealed class EditDistanceTests
{
    [Theory]
    [InlineData("limit", "limit", 0)]
    [InlineData("", "sort", 4)]
    [InlineData("limt", "limit", 1)]
    [InlineData("Limit", "limit", 1)]
    [InlineData("srot", "sort", 1)]
    [InlineData("ostr", "sort", 2)]
    [InlineData("kitten", "sitting", 3)]
    public void Each_typing_error_counts_once_in_both_directions(string one, string other, int errors)
    {
        Assert.Equal(errors, EditDistance.Between(one, other));
        Assert.Equal(errors, EditDistance.Between(other, one));
    }

    [Fact]
    public void A_swap_in_a_short_name_gets_a_suggestion() =>
        Assert.Equal("Tls", SpellingSuggestion.Suggest("tsl", ["Node", "Tls"], "{0}"));
}
