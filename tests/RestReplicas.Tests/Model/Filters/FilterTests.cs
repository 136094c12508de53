using RestReplicas.Api.Queries.Requests;
using RestReplicas.Model.Filters;
using RestReplicas.Model.Lists;
using RestReplicas.Model.Values;

namespace RestReplicas.Tests.Model.Filters;

public class FilterTests
{
    private const string Document =
        """{"status":"open","total":10,"zip":"0123","code":"10","paid":false,"note":null,"tags":["a","b"],"customer":{"country":"IS"},"limit":7,"name":"Smith, John","quote":"\"x","yes":"true","n":1.50,"e":"","indented":" x"}""";

    private static readonly long Time = new DateTimeOffset(2026, 1, 31, 23, 30, 15, 250, TimeSpan.Zero).ToUnixTimeMilliseconds();

    [Theory]
    [InlineData("status=open", true)]
    [InlineData("status=Open", false)]
    [InlineData("status[eq]=open", true)]
    [InlineData("status[ne]=open", false)]
    [InlineData("status[ne]=closed", true)]
    [InlineData("nothing[ne]=closed", true)]
    [InlineData("nothing=null", false)]
    [InlineData("note=null", true)]
    [InlineData("total=10", true)]
    [InlineData("total=1e1", true)]
    [InlineData("total=\"10\"", false)]
    [InlineData("code=10", true)]
    [InlineData("code=\"10\"", true)]
    [InlineData("code=10.0", false)]
    [InlineData("n=1.5", true)]
    [InlineData("zip=0123", true)]
    [InlineData("zip=123", false)]
    [InlineData("paid=false", true)]
    [InlineData("paid[ne]=true", true)]
    [InlineData("yes=true", true)]
    [InlineData("total[gt]=9.99", true)]
    [InlineData("total[gt]=10", false)]
    [InlineData("total[gte]=10", true)]
    [InlineData("total[lt]=10", false)]
    [InlineData("total[lte]=10", true)]
    [InlineData("total[lt]=1e400", true)]
    [InlineData("total[gt]=-1e400", true)]
    [InlineData("total[gt]=a", false)]
    [InlineData("code[gte]=2", false)]
    [InlineData("code[gte]=\"1\"", true)]
    [InlineData("status[gt]=o", true)]
    [InlineData("status[lt]=p", true)]
    [InlineData("status[lt]=99", false)]
    [InlineData("nothing[lt]=99", false)]
    [InlineData("paid[lt]=true", true)]
    [InlineData("paid[gt]=false", false)]
    [InlineData("customer.country[in]=IS,NO", true)]
    [InlineData("customer.country[in]=NO,SE", false)]
    [InlineData("total[in]=9,10", true)]
    [InlineData("name[in]=\"Smith, John\",x", true)]
    [InlineData("name=Smith, John", true)]
    [InlineData("name[in]=Smith, John", false)]
    [InlineData("quote=\"\\\"x\"", true)]
    [InlineData("e=\"\"", true)]
    [InlineData("e[in]=\"\",x", true)]
    [InlineData("status[prefix]=op", true)]
    [InlineData("status[prefix]=open", true)]
    [InlineData("status[prefix]=opens", false)]
    [InlineData("code[prefix]=1", true)]
    [InlineData("total[prefix]=1", false)]
    [InlineData("status[exists]=true", true)]
    [InlineData("note[exists]=true", true)]
    [InlineData("nothing[exists]=true", false)]
    [InlineData("nothing[exists]=false", true)]
    [InlineData("status[exists]=false", false)]
    [InlineData("tags=a", true)]
    [InlineData("tags.1=b", true)]
    [InlineData("customer[exists]=true", true)]
    [InlineData("customer={\"country\":\"IS\"}", false)]
    [InlineData("limit[eq]=7", true)]
    [InlineData("limit=7", true)]
    [InlineData("name[contains]=th, J", true)]
    [InlineData("name[contains]=smith", false)]
    [InlineData("name[contains]=\"Smith\"", true)]
    [InlineData("status[contains]=@open", false)]
    [InlineData("tags[contains]=b", true)]
    [InlineData("tags[contains]=c", false)]
    [InlineData("total[contains]=1", false)]
    [InlineData("nothing[contains]=a", false)]
    [InlineData("tags[]=a", true)]
    [InlineData("tags[][in]=x,b", true)]
    [InlineData("tags[][ne]=a", false)]
    [InlineData("tags[][gt]=b", false)]
    [InlineData("tags[][gt]=a", true)]
    [InlineData("status[]=open", true)]
    [InlineData("[status,zip]=0123", true)]
    [InlineData("[nothing,name][contains]=John", true)]
    [InlineData("[nothing,status][prefix]=x", false)]
    [InlineData("[tags[],status]=b", true)]
    [InlineData("status[in]=paid, open", true)]
    [InlineData("status[in]=paid ,open , x", true)]
    [InlineData("name[in]=x, \"Smith, John\"", true)]
    [InlineData("total[in]=9, 10", true)]
    [InlineData("indented[in]=a, x", true)]
    [InlineData(".id=edda-1", true)]
    [InlineData(".id[prefix]=edda", true)]
    [InlineData(".id[contains]=da-", true)]
    [InlineData(".id[gt]=10", true)]
    [InlineData(".id[in]=njala, edda-1", true)]
    [InlineData(".version=7.48213", true)]
    [InlineData(".version[gt]=7.9999", true)]
    [InlineData(".version[lte]=6.48212", false)]
    [InlineData(".updatedAt=2026", true)]
    [InlineData(".updatedAt=2026-01", true)]
    [InlineData(".updatedAt=2026-01-31", true)]
    [InlineData(".updatedAt=2026-01-31T23:30", true)]
    [InlineData(".updatedAt=2026-01-31T23:30:15Z", true)]
    [InlineData(".updatedAt=2026-01-31T23:30:15.250Z", true)]
    [InlineData(".updatedAt=2026-01-31T23:30:15.251Z", false)]
    [InlineData(".updatedAt=2026-02-01T00:30:15+01:00", true)]
    [InlineData(".updatedAt=2026-02-01T00:30:15 01:00", true)]
    [InlineData(".updatedAt=2026-01-31 23:30", true)]
    [InlineData(".updatedAt[lte]=2026-01-31", true)]
    [InlineData(".updatedAt[lt]=2026-01-31", false)]
    [InlineData(".updatedAt[gt]=2026-01-31", false)]
    [InlineData(".updatedAt[gte]=2026-01-31", true)]
    [InlineData(".updatedAt[gt]=2026-01-30", true)]
    [InlineData(".updatedAt[ne]=2025", true)]
    [InlineData(".updatedAt=1769902215", true)]
    [InlineData(".updatedAt=1769902215250", true)]
    [InlineData(".updatedAt[gt]=1769902215249", true)]
    [InlineData(".updatedAt[gt]=1769902215250", false)]
    [InlineData(".updatedAt[in]=2024, 2026-01", true)]
    public void Each_filter_operator_matches_exactly_the_expected_values(string filter, bool holds)
    {
        var at = filter.IndexOf('=', StringComparison.Ordinal);

        var parsed = UrlFilter.Parse(filter[..at], filter[(at + 1)..], FilterRules.OfQuery, out var fault);

        Assert.True(parsed is not null, fault);
        Assert.Equal(holds, FilterEvaluator.Holds([parsed], new("edda-1", new(new(7), 48213), Time, Encoding.UTF8.GetBytes(Document))));
    }

    [Theory]
    [InlineData(".updatedAt=yesterday", ".updatedAt")]
    [InlineData(".updatedAt[prefix]=2026", ".updatedAt")]
    [InlineData(".updatedAt=2026-13", ".updatedAt")]
    [InlineData(".version=48213", "7.48213")]
    [InlineData(".version[contains]=7", "not a string")]
    [InlineData(".created=2026", ".updatedAt")]
    [InlineData("[a]=1", "dots")]
    [InlineData("[a,b,]=1", "dots")]
    [InlineData("a[]b=1", "backslash")]
    [InlineData("[a,b,c,d,e,f,g,h,i,j,k,l,m,n,o,p,q]=1", "16 paths")]
    public void An_invalid_filter_is_refused_with_an_error_that_explains_the_syntax(string filter, string said)
    {
        var at = filter.IndexOf('=', StringComparison.Ordinal);

        Assert.Null(UrlFilter.Parse(filter[..at], filter[(at + 1)..], FilterRules.OfQuery, out var fault));
        Assert.Contains(said, fault, StringComparison.Ordinal);
    }

    [Fact]
    public void The_in_operator_accepts_at_most_100_values()
    {
        Assert.NotNull(UrlFilter.Parse("a[in]", string.Join(',', Enumerable.Range(0, 100)), FilterRules.OfQuery, out _));
        Assert.Null(UrlFilter.Parse("a[in]", string.Join(',', Enumerable.Range(0, 101)), FilterRules.OfQuery, out var fault));
        Assert.Contains("100", fault, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a", """{"a":1.10}""")]
    [InlineData("z,a", """{"a":1.10,"z":[ 1e400 ]}""")]
    [InlineData("b.c", """{"b":{"c":-0}}""")]
    [InlineData("b,b.c", """{"b":{"c":-0, "d":"\u00e9"}}""")]
    [InlineData("b.d,b.c", """{"b":{"c":-0,"d":"\u00e9"}}""")]
    [InlineData("l.p", """{"l":[{"p":1},{"p":2},[{"p":3}]]}""")]
    [InlineData("é", """{"\u00e9":true}""")]
    [InlineData("a.x,none", "{}")]
    [InlineData("b.x", """{"b":{}}""")]
    [InlineData("l.2", """{"l":[5]}""")]
    [InlineData("l.0.p,l.3", """{"l":[{"p":1},[{"p":3}]]}""")]
    [InlineData("l.3.0", """{"l":[[{"p":3}]]}""")]
    [InlineData("l.2,l.q", """{"l":[{"q":1},{},5,[{}]]}""")]
    [InlineData("l.9,l.00", """{"l":[{},{},[{}]]}""")]
    [InlineData("l.9", """{"l":[]}""")]
    [InlineData("l", """{"l":[ {"p":1,"q":1}, {"p":2}, 5, [{"p":3}] ]}""")]
    public void A_projection_keeps_the_selected_fields_byte_for_byte(string fields, string kept)
    {
        var document = """{ "a": 1.10 , "b" :{"c":-0, "d":"\u00e9"},"l":[ {"p":1,"q":1}, {"p":2}, 5, [{"p":3}] ],"\u00e9":true, "z":[ 1e400 ] }"""u8.ToArray();

        Assert.Equal(kept, Encoding.UTF8.GetString(new Projection(fields.Split(',').Select(f => FieldPath.Parse(f, out _)!)).Of(document).Span));
    }

    [Fact]
    public void A_cursor_is_refused_if_it_was_edited_or_belongs_to_another_query()
    {
        var question = "orders sorted by total"u8.ToArray();
        var cursor = Cursor.After(new([[0x30, 1], [0]], "a~b"), question);

        var position = Cursor.Read(cursor, question)!;
        Assert.Equal(("a~b", 2), (position.Id, position.Keys.Count));
        Assert.Equal([0x30, 1], position.Keys[0]);
        Assert.Null(Cursor.Read(cursor, "orders"u8));
        for (var i = 0; i < cursor.Length; i++)
        {
            Assert.Null(Cursor.Read(cursor.Remove(i, 1), question));
            Assert.Null(Cursor.Read(cursor[..i] + (cursor[i] == 'A' ? 'B' : 'A') + cursor[(i + 1)..], question));
        }

        Assert.All(["", "!!", "MS9vdGhlci94", new string('A', 5000)], text => Assert.Null(Cursor.Read(text, question)));
    }
}
