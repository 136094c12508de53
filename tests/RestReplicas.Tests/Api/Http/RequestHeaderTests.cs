using Microsoft.AspNetCore.Http;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Headers;

namespace RestReplicas.Tests.Api.Http;

public class RequestHeaderTests
{
    private static readonly Position Version = new(new(7), 48213);

    [Fact]
    public void If_Match_may_list_versions_on_several_header_lines()
    {
        Assert.Null(Condition([("If-Match", "\"7.48213\""), ("If-Match", "\"8.1-gzip\"")], out var versions));
        Assert.Equal([Version, new(new(8), 1)], Assert.IsType<Condition.AtVersion>(versions).Versions);
    }

    [Fact]
    public void The_first_return_preference_wins_when_there_are_several_Prefer_headers() => Assert.Equal(
        ReturnPreference.Representation, PreferHeader.Read(Request(("Prefer", "respond-async"), ("Prefer", "return=representation"), ("Prefer", "return=minimal"))));

    /// <summary>nginx and Apache change our tags when they compress. A tag that is none of ours matches no version, so the write is refused.</summary>
    [Theory]
    [InlineData("W/\"7.48213\"", true)]
    [InlineData("\"7.48213-gzip\"", true)]
    [InlineData("W/\"7.48213-br\"", true)]
    [InlineData("\"something else\"", false)]
    [InlineData("\"7.48213-zstd\"", true)]
    [InlineData("\"7.48213-\"", false)]
    public void An_ETag_weakened_or_suffixed_by_a_compressing_proxy_still_matches_its_version(string tag, bool isOurs)
    {
        Assert.Null(Condition([("If-Match", tag)], out var condition));
        Assert.Equal(isOurs ? [Version] : Array.Empty<Position>(), Assert.IsType<Condition.AtVersion>(condition).Versions);
    }

    /// <summary>RFC 9110 §13.1.3 and §13.1.4.</summary>
    [Fact]
    public void A_write_ignores_If_Modified_Since_and_also_ignores_If_Unmodified_Since_when_If_Match_is_present()
    {
        Assert.Null(Condition([("If-Modified-Since", "Sat, 21 Nov 2026 20:00:00 GMT")], out var none));
        Assert.Null(none);
        Assert.Null(Condition([("If-Match", "\"7.48213\""), ("If-Unmodified-Since", "Sat, 21 Nov 2026 20:00:00 GMT")], out var version));
        Assert.IsType<Condition.AtVersion>(version);
    }

    [Fact]
    public void A_write_with_both_If_Match_and_If_None_Match_is_refused()
    {
        Assert.NotNull(Condition([("If-Match", "\"7.1\""), ("If-None-Match", "*")], out _));
    }

    [Theory]
    [InlineData("If-None-Match", "\"7.48213\"", "not modified")]
    [InlineData("If-None-Match", "W/\"7.48213\"", "not modified")]
    [InlineData("If-None-Match", "\"7.1\", \"7.48213\"", "not modified")]
    [InlineData("If-None-Match", "*", "not modified")]
    [InlineData("If-None-Match", "\"7.1\"", "sent")]
    [InlineData("If-None-Match", "7.48213", "refused")]
    [InlineData("If-Match", "\"7.48213\"", "sent")]
    [InlineData("If-Match", "W/\"7.48213\"", "sent")]
    [InlineData("If-Match", "*", "sent")]
    [InlineData("If-Match", "\"7.1\"", "refused")]
    [InlineData("If-Unmodified-Since", "Sat, 21 Nov 2026 20:00:00 GMT", "sent")]
    [InlineData("If-Unmodified-Since", "Sat, 21 Nov 2026 19:59:59 GMT", "refused")]
    [InlineData("If-Unmodified-Since", "Sat, 21 Nov 2026 19:59:59 GMT", "sent", "*")]
    [InlineData("If-Unmodified-Since", "yesterday", "sent")]
    public void Read_preconditions_are_evaluated_against_the_version_and_the_update_time_in_seconds(
        string header, string value, string answer, string? match = null)
    {
        var request = match is null ? Request((header, value)) : Request((header, value), ("If-Match", match));
        foreach (var milliseconds in (int[])[0, 500])
        {
            var written = new DateTimeOffset(2026, 11, 21, 20, 0, 0, milliseconds, TimeSpan.Zero).ToUnixTimeMilliseconds();
            var coding = ContentEncoding.Identity;
            var refusal = EntityTags.Judge(request, Version, written, ref coding, out var isKnown);
            Assert.Equal(answer, refusal is not null ? "refused" : isKnown ? "not modified" : "sent");
        }
    }

    [Fact]
    public void Quoted_and_unquoted_idempotency_keys_are_equal()
    {
        Assert.Equal(Key(("Idempotency-Key", "8e03-x")).Value, Key(("Idempotency-Key", "\"8e03-x\"")).Value);
    }

    [Theory]
    [InlineData("")]
    [InlineData("\"\"")]
    [InlineData("two words")]
    [InlineData("\"half")]
    [InlineData("é")]
    public void A_malformed_idempotency_key_is_refused(string value)
    {
        Assert.Equal("Idempotency-Key", IdempotencyKeyHeader.Read(Request(("Idempotency-Key", value)), "/v1/c", default, out _)!.Parameter);
    }

    [Fact]
    public void An_idempotency_key_has_at_most_255_characters()
    {
        Assert.Null(IdempotencyKeyHeader.Read(Request(("Idempotency-Key", new string('k', 255))), "/v1/c", default, out _));
        Assert.NotNull(IdempotencyKeyHeader.Read(Request(("Idempotency-Key", new string('k', 256))), "/v1/c", default, out _));
    }

    [Fact]
    public void Idempotency_keys_are_scoped_to_the_callers_credentials_without_exposing_them()
    {
        var nobodys = Key(("Idempotency-Key", "k"));
        var anns = Key(("Idempotency-Key", "k"), ("Authorization", "Bearer ann-secret"));
        var bens = Key(("Idempotency-Key", "k"), ("X-Api-Key", "ben-secret"));

        Assert.Equal("", nobodys.Owner);
        Assert.Equal(3, new HashSet<string> { nobodys.Owner, anns.Owner, bens.Owner }.Count);
        Assert.DoesNotContain("secret", anns.Owner + bens.Owner, StringComparison.Ordinal);
    }

    [Fact]
    public void The_idempotency_fingerprint_covers_method_path_body_and_preconditions_but_not_acks_or_timeout()
    {
        var key = ("Idempotency-Key", "k");
        var one = Key(key).Fingerprint.ToArray();

        Assert.Equal(one, Key(key, ("X-Other", "1")).Fingerprint.ToArray());
        Assert.NotEqual(one, Key(key, ("If-Match", "\"7.1\"")).Fingerprint.ToArray());
        Assert.NotEqual(one, Key(key, ("If-None-Match", "*")).Fingerprint.ToArray());
        var request = Request(key);
        request.Method = "PUT";
        request.QueryString = new("?acks=all&timeout=1");
        Assert.Equal(one, Read(request, "/v1/c/d", "{}"u8).Fingerprint.ToArray());
        Assert.NotEqual(one, Read(request, "/v1/c/e", "{}"u8).Fingerprint.ToArray());
        Assert.NotEqual(one, Read(request, "/v1/c/d", "{ }"u8).Fingerprint.ToArray());
        request.Method = "POST";
        Assert.NotEqual(one, Read(request, "/v1/c/d", "{}"u8).Fingerprint.ToArray());
    }

    private static Problem? Condition((string, string)[] headers, out Condition? condition) =>
        EntityTags.ReadCondition(Request(headers), out condition);

    private static IdempotencyKey Key(params (string, string)[] headers) => Read(Request(headers), "/v1/c/d", "{}"u8);

    private static IdempotencyKey Read(HttpRequest request, string path, ReadOnlySpan<byte> body)
    {
        Assert.Null(IdempotencyKeyHeader.Read(request, path, body.ToArray(), out var key));
        return key!;
    }

    private static HttpRequest Request(params (string Name, string Value)[] headers)
    {
        var request = new DefaultHttpContext().Request;
        request.Method = "PUT";
        foreach (var (name, value) in headers)
        {
            request.Headers[name] = (string?[])[.. request.Headers[name], value];
        }

        return request;
    }
}
