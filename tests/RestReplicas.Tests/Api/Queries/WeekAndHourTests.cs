namespace RestReplicas.Tests.Api.Queries;

public class WeekAndHourTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData("2026-12-27T23:59:59Z", "at[week]", "2026-W52")]
    [InlineData("2026-12-28", "at[week]", "2026-W53")]
    [InlineData("2027-01-03T23:30:00Z", "at[week]", "2026-W53")]
    [InlineData("2027-01-03T23:30:00Z", "at[week]&.zone=Europe/Berlin", "2027-W01")]
    [InlineData("2024-12-30", "at[week]", "2025-W01")]
    [InlineData("2026-02-30", "at[week]", null)]
    [InlineData("2026-13-01", "at[week]", null)]
    [InlineData("2026-12", "at[week]", null)]
    [InlineData("2026-12-22T18:27:05+01:00", "at[hour]", "2026-12-22T18")]
    [InlineData("2026-12-22t18:27:05Z", "at[hour]", "2026-12-22T18")]
    [InlineData("2026-12-22 18:27:05", "at[hour]", "2026-12-22T18")]
    [InlineData("2026-12-22 18:27:05", "at[hour]&.zone=Europe/Berlin", "2026-12-22T18")]
    [InlineData("2026-12-22T18:15:00Z", "at[hour]&.zone=Asia/Kathmandu", "2026-12-23T00")]
    [InlineData("2026-03-29T00:59:59Z", "at[hour]&.zone=Europe/Berlin", "2026-03-29T01")]
    [InlineData("2026-03-29T01:00:00Z", "at[hour]&.zone=Europe/Berlin", "2026-03-29T03")]
    [InlineData("2026-12-22", "at[hour]", null)]
    [InlineData("2026-12-22", "at[hour]&.zone=Europe/Berlin", null)]
    public async Task Times_are_grouped_by_ISO_week_or_by_hour(string time, string group, string? expected)
    {
        await Node.StoreNumbered("times", [$$"""{"at":"{{time}}"}"""]);
        var item = Assert.Single((await Node.GetQuery($"times/_summary?group={group}")).PageItems());
        Assert.Equal(expected, item.GetProperty("by").GetProperty("at").GetString());
    }
}
