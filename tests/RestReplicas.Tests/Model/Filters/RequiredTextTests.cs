using RestReplicas.Model.Filters;
using RestReplicas.Model.Values;

namespace RestReplicas.Tests.Model.Filters;

public sealed class RequiredTextTests
{
    private static readonly Filter InIceland =
        new Filter.Field(FieldPath.Of("country"), new ValueTest.InRanges([KeyRange.Of(ValueKey.OfString("Ísland"u8))]));

    [Theory]
    [InlineData("""{"country":"France"}""", true)]
    [InlineData("""{"country":"Ísland"}""", false)]
    [InlineData("""{"country":"\u00cdsland"}""", false)]
    public void Only_a_body_that_cannot_contain_the_string_is_ruled_out(string body, bool isRuledOut) =>
        Assert.Equal(isRuledOut, new RequiredText([InIceland]).RulesOut(Encoding.UTF8.GetBytes(body)));

    [Fact]
    public void Alternatives_require_the_string_that_each_of_them_requires()
    {
        var underOtherName = (Filter.Field)InIceland with { Path = FieldPath.Of("Country") };
        var required = new RequiredText([Filter.Any([InIceland, Filter.All([new Filter.Negation(InIceland), underOtherName])])]);

        Assert.True(required.RulesOut("""{"country":"France"}"""u8));
        Assert.False(required.RulesOut("""{"Country":"Ísland"}"""u8));
    }

    [Fact]
    public void A_negation_or_an_alternative_requires_no_string()
    {
        var elsewhere = new Filter.Negation(InIceland);

        Assert.False(new RequiredText([elsewhere, Filter.Any([InIceland, elsewhere])]).RulesOut("{}"u8));
    }
}
