using static RestReplicas.Tests.Model.Schemas.SchemaText;

namespace RestReplicas.Tests.Model.Schemas;

public class SchemaValueTests
{
    [Theory]
    [InlineData("""{"multipleOf":0.01}""", "1e10000000", true)]
    [InlineData("""{"multipleOf":0.01}""", "1e-10000000", false)]
    [InlineData("""{"multipleOf":0.01}""", "19.99", true)]
    [InlineData("""{"multipleOf":0.03}""", "1e10000000", false)]
    [InlineData("""{"multipleOf":8192}""", "1e13", true)]
    [InlineData("""{"multipleOf":8192}""", "1e12", false)]
    [InlineData("""{"multipleOf":999999999999999999}""", "999999999999999999999999999999999999", true)]
    [InlineData("""{"multipleOf":12345678901234567890123}""", "24691357802469135780246", true)]
    [InlineData("""{"multipleOf":12345678901234567890123}""", "24691357802469135780247", false)]
    [InlineData("""{"type":"integer"}""", "1e30", true)]
    [InlineData("""{"type":"integer"}""", "1.50e1", true)]
    [InlineData("""{"type":"integer"}""", "1.00000000000000000000000001", false)]
    [InlineData("""{"type":"integer"}""", "1e99999999999999999999999", true)]
    [InlineData("""{"type":"integer"}""", "0e-99999999999999999999999", true)]
    [InlineData("""{"maximum":9007199254740992}""", "9007199254740993", false)]
    [InlineData("""{"maximum":1e400}""", "1e99999999999999999999999", false)]
    [InlineData("""{"minimum":-12.5}""", "-1250.1e-2", false)]
    [InlineData("""{"exclusiveMinimum":0}""", "1e-99999999999999999999999", true)]
    [InlineData("""{"exclusiveMinimum":0}""", "-0.0", false)]
    [InlineData("""{"maxLength":1e30}""", "\"a\"", true)]
    [InlineData("""{"const":0.012}""", "1.20E-2", true)]
    [InlineData("""{"const":0}""", "-0e5", true)]
    [InlineData("""{"uniqueItems":true}""", "[1e99999999999999999999999,1e99999999999999999999998]", true)]
    [InlineData("""{"uniqueItems":true}""", "[1e99999999999999999999999,10e99999999999999999999998]", false)]
    [InlineData("""{"uniqueItems":true}""", "[1e100000000000000000,10e99999999999999999]", false)]
    public void Numeric_keywords_are_evaluated_with_arbitrary_precision(string schema, string document, bool fits) =>
        Assert.Equal(fits, Compile(schema).Accepts(document));

    [Theory]
    [InlineData("""{"const":"\ud800"}""", """ "\uD800" """, true)]
    [InlineData("""{"const":"\ud800"}""", """ "\ud801" """, false)]
    [InlineData("""{"const":"😀\n"}""", """ "\ud83d\ude00\u000a" """, true)]
    [InlineData("""{"minLength":3,"maxLength":3}""", """ "\ude00\ud83d\ud83d\ude00" """, true)]
    [InlineData("""{"pattern":"^\\ud83d.$"}""", """ "\ud83da" """, true)]
    [InlineData("""{"required":["\udc00"],"additionalProperties":false}""", """{"\udc01":1}""", false)]
    [InlineData("""{"required":["a"]}""", """{"\u0061":1}""", true)]
    public void String_escapes_and_lone_surrogates_are_validated_as_characters(string schema, string document, bool fits) =>
        Assert.Equal(fits, Compile(schema).Accepts(document));

    [Theory]
    [InlineData("date", "0000-02-29", true)]
    [InlineData("date", "2100-02-29", false)]
    [InlineData("date-time", "2030-12-31T18:30:00.1234567+01:00", true)]
    [InlineData("date-time", "2031-01-01T00:59:60+01:00", true)]
    [InlineData("date-time", "2030-12-31T23:59:60+01:00", false)]
    [InlineData("date-time", "2030-12-31T18:30:00", false)]
    [InlineData("email", "o'neil+x@mail.example.org", true)]
    [InlineData("email", "ada@example..org", false)]
    [InlineData("uuid", "123E4567-E89B-42D3-A456-426614174000", true)]
    [InlineData("uuid", "123e4567e89b42d3a456426614174000", false)]
    [InlineData("uri", "not checked", true)]
    public void Date_email_UUID_and_timestamp_formats_are_validated_and_URI_is_not(string format, string text, bool fits) =>
        Assert.Equal(fits, Compile($$"""{"format":"{{format}}"}""").Accepts($"\"{text}\""));
}
