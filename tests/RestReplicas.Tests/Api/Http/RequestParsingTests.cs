using Microsoft.AspNetCore.Http;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Tests.Api.Http;

public class RequestParsingTests
{
    [Fact]
    public void Without_parameters_a_read_is_local_and_has_no_staleness_bound()
    {
        Assert.Equal(new(ReadConsistency.Local, null, null, TimeSpan.FromSeconds(5), false), Levels("", out var fault));
        Assert.Null(fault);
    }

    [Fact]
    public void The_consistency_maxStaleness_minPosition_and_timeout_of_a_read_are_parsed()
    {
        var levels = Levels("?consistency=linearizable&maxStaleness=1500&minPosition=7.48213&timeout=100", out var fault);

        Assert.Null(fault);
        Assert.Equal(
            new(ReadConsistency.Linearizable, TimeSpan.FromMilliseconds(1500), new Position(new(7), 48213), TimeSpan.FromMilliseconds(100), false),
            levels);
    }

    [Theory]
    [InlineData("?consistency=strong", "consistency")]
    [InlineData("?consistency=Leader", "consistency")]
    [InlineData("?consistency=", "consistency")]
    [InlineData("?consistency", "consistency")]
    [InlineData("?consistency=local&consistency=local", "consistency")]
    [InlineData("?Consistency=local", "Consistency")]
    [InlineData("?maxStaleness=-1", "maxStaleness")]
    [InlineData("?maxStaleness=1.5", "maxStaleness")]
    [InlineData("?maxStaleness=+1", "maxStaleness")]
    [InlineData("?maxStaleness=99999999999999999999", "maxStaleness")]
    [InlineData("?minPosition=7", "minPosition")]
    [InlineData("?minPosition=07.1", "minPosition")]
    [InlineData("?timeout=0", "timeout")]
    [InlineData("?timeout=60001", "timeout")]
    [InlineData("?max_staleness=5", "max_staleness")]
    [InlineData("?acks=all", "acks")]
    [InlineData("?=x", "")]
    [InlineData("?minPosition=%zz", "query")]
    [InlineData("?minPosition=1.1%", "query")]
    [InlineData("?minPosition%2=1.1", "query")]
    [InlineData("?%C3%28=1", "query")]
    [InlineData("", "Cache-Control", "max-age")]
    [InlineData("", "Cache-Control", "max-age=")]
    [InlineData("", "Cache-Control", "max-age=-1")]
    [InlineData("", "Cache-Control", "max-age=soon")]
    public void An_invalid_read_parameter_or_Cache_Control_header_gets_400_naming_it(
        string query, string parameter, string? cacheControl = null)
    {
        _ = Levels(query, out var fault, cacheControl);

        Assert.Equal((400, "invalid-request", parameter), (fault!.Status, fault.Type, fault.Parameter));
    }

    [Theory]
    [InlineData("no-cache|max-age=2", 2000L, false)]
    [InlineData("MAX-AGE=\"2\", only-if-cached", 2000L, true)]
    [InlineData("no-cache, no-store, foo=bar", null, false)]
    [InlineData("", null, false)]
    [InlineData("no-cache; max-stale", null, false)]
    [InlineData("max-age=99999999999", 31_536_000_000L, false)]
    public void Cache_Control_max_age_and_only_if_cached_are_parsed_into_the_requirements_of_a_read(
        string header, long? milliseconds, bool onlyIfCached)
    {
        var levels = Levels("", out var fault, header);

        Assert.Null(fault);
        Assert.Equal((milliseconds, onlyIfCached), ((long?)levels.MaxStaleness?.TotalMilliseconds, levels.OnlyIfCached));
    }

    [Fact]
    public void The_smaller_of_maxStaleness_and_max_age_applies()
    {
        Assert.Equal(TimeSpan.FromSeconds(1), Levels("?maxStaleness=5000", out _, "max-age=1").MaxStaleness);
        Assert.Equal(TimeSpan.FromMilliseconds(5), Levels("?maxStaleness=5", out _, "max-age=1").MaxStaleness);
    }

    [Theory]
    [InlineData("", Acks.Majority, 5000)]
    [InlineData("?acks=leader&timeout=250", Acks.Leader, 250)]
    [InlineData("?acks=all", Acks.All, 5000)]
    public void The_acks_and_timeout_of_a_write_are_parsed(string queryString, Acks acks, int timeout)
    {
        var query = new QueryStringReader(Request(queryString));

        Assert.Equal(new(acks, TimeSpan.FromMilliseconds(timeout)), WriteConditions.Read(query, new()));
        Assert.Null(query.Finish());
    }

    [Theory]
    [InlineData("a", true)]
    [InlineData("Orders_2-x", true)]
    [InlineData("0a", false)]
    [InlineData("_a", false)]
    [InlineData("a.b", false)]
    [InlineData("é", false)]
    [InlineData("", false)]
    public void A_collection_name_starts_with_a_letter_and_has_only_letters_digits_hyphens_and_underscores(string name, bool valid)
    {
        Assert.Equal(valid, NameRules.CheckCollection(name) is null);
    }

    [Theory]
    [InlineData("0", true)]
    [InlineData("US-NY", true)]
    [InlineData("a.b~c_d", true)]
    [InlineData("...", true)]
    [InlineData(".", false)]
    [InlineData("..", false)]
    [InlineData("_a", false)]
    [InlineData("a b", false)]
    [InlineData("a%2Fb", false)]
    [InlineData("é", false)]
    [InlineData("", false)]
    public void An_id_has_only_URL_safe_characters_and_is_no_dot_segment_or_reserved_name(string id, bool valid)
    {
        Assert.Equal(valid, NameRules.CheckId(id) is null);
    }

    [Fact]
    public void A_collections_name_has_at_most_64_characters_and_an_id_128()
    {
        Assert.Null(NameRules.CheckCollection(new string('x', 64)));
        Assert.NotNull(NameRules.CheckCollection(new string('x', 65)));
        Assert.Null(NameRules.CheckId(new string('x', 128)));
        Assert.NotNull(NameRules.CheckId(new string('x', 129)));
    }

    private static ReadRequirements Levels(string queryString, out Problem? fault, string? cacheControl = null)
    {
        var request = Request(queryString);
        if (cacheControl is not null)
        {
            request.Headers.CacheControl = cacheControl.Split('|'); // into lines
        }

        var query = new QueryStringReader(request);
        var levels = ReadRequirements.Read(request, query, new());
        fault = query.Finish();
        return levels;
    }

    private static HttpRequest Request(string queryString) => new DefaultHttpContext { Request = { QueryString = new(queryString) } }.Request;
}
