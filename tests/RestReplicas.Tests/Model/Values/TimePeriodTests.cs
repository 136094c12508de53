using RestReplicas.Api.Http.Headers;
using RestReplicas.Model.Filters;
using RestReplicas.Model.History;
using RestReplicas.Model.Values;

namespace RestReplicas.Tests.Model.Values;

public sealed class TimePeriodTests
{
    private const string Time = "2026-12-22T17:27:05.123Z";

    [Theory]
    [InlineData("2026-12-22T17:27:05.123456789Z", Time)] // Go's RFC3339Nano, Java's Instant
    [InlineData("2026-12-22t17:27:05.1239z", Time)]
    [InlineData("2026-12-22 18:27:05.123456+01", Time)] // PostgreSQL
    [InlineData("2026-12-22 18:27:05.123456 01", Time)] // the same, with a + that the URL did not encode
    [InlineData("2026-12-22T18:27:05,123456789+01:00", Time)] // date -Ins
    [InlineData("2026-12-22T22:57:05.123+0530", Time)]
    [InlineData("2026-12-22T18:27:05.123+01:00[Europe/Berlin]", Time)] // Java's ZonedDateTime
    [InlineData("2026-12-22 18:27:05.123456789 +0100 CET m=+0.000012", Time)] // Go's String
    [InlineData("2026-12-22 18:27:05.123456789  0100 CET", Time)]
    [InlineData("2026-12-22 17:27:05.123 UTC", Time)]
    [InlineData("2026-12-21T17:28:05.123-23:59", Time)]
    [InlineData("2016-12-31T23:59:60Z", "2017-01-01T00:00:00.000Z")]
    [InlineData("9999-12-31T23:59:59.9999999Z", "9999-12-31T23:59:59.999Z")] // DateTimeOffset.MaxValue
    [InlineData("2026-12-22T17:27", "2026-12-22T17:27:00.000Z")]
    public void History_filter_and_expiry_parameters_parse_the_same_timestamp_formats(string text, string expected)
    {
        Assert.Equal(expected, Rfc3339.Of(PointInTime.Parse(text)!.Time));
        Assert.Equal(expected, Rfc3339.Of(ValueKey.TimeOf(FilterValue.Read(FieldPath.UpdatedAt, text, FilterRules.OfQuery, out _)![0].From)));
        Assert.Null(ExpiryText.Read(text, out var expiry));
        Assert.Equal(expected, Rfc3339.Of(expiry.Milliseconds));
    }

    [Theory]
    [InlineData("2026-02-30")]
    [InlineData("2026-13")]
    [InlineData("2026-12-22T24:00")]
    [InlineData("2026-12-22T18:27:61Z")]
    [InlineData("2026-12-22T18:27+24:00")]
    [InlineData("2026-12-22T18:27:05 CET")]
    [InlineData("2026-12-22T18:27[Europe/Berlin]")]
    [InlineData("2026-12-22T10:00:00 UTC +01")]
    [InlineData("9999-12-31T23:59-01:00")]
    [InlineData("9999")]
    [InlineData("0001-01-01T00:00+01:00")]
    [InlineData("2026-12-22T18:27Z\n")]
    [InlineData("٢٠٢٦")]
    public void An_invalid_timestamp_or_a_zone_name_without_an_offset_is_refused(string text) => Assert.Null(TimePeriod.Parse(text));

    [Fact]
    public void A_Unix_time_with_decimals_is_read_as_a_log_position_only_if_the_cluster_has_that_term()
    {
        Assert.Equal(1_766_400_000_250, PointInTime.Parse("1766400000.25", isTerm: _ => false)!.Time);
        Assert.Equal(25, PointInTime.Parse("1766400000.25", isTerm: _ => true)!.Position!.Value.Index);
        Assert.Equal(25, PointInTime.Parse("7.25", isTerm: _ => false)!.Position!.Value.Index);
    }

    [Fact]
    public void Round_trip_formatted_timestamps_are_parsed_and_corrupted_timestamps_do_not_throw()
    {
        var random = new Random(1);
        for (var round = 0; round < 2000; round++)
        {
            var utc = DateTimeOffset.FromUnixTimeMilliseconds(random.NextInt64(0, 200_000_000_000_000));
            var text = utc.ToOffset(TimeSpan.FromMinutes(random.Next(-840, 841))).ToString("O", CultureInfo.InvariantCulture);
            Assert.Equal(utc.ToUnixTimeMilliseconds(), TimePeriod.Parse(text)!.Value.From);

            var damaged = text.ToCharArray(0, random.Next(1, text.Length + 1));
            damaged[random.Next(damaged.Length)] = "0123456789-+:. TZ"[random.Next(17)];
            Assert.True(TimePeriod.Parse(new string(damaged)) is not { } period || period.From < period.End);
        }
    }
}
