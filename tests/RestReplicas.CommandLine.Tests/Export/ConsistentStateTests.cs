using RestReplicas.Operations.Export;

namespace RestReplicas.CommandLine.Tests.Export;

public sealed class ConsistentStateTests
{
    [Fact]
    public void An_export_has_the_latest_version_of_each_changed_document()
    {
        var seed = int.TryParse(Environment.GetEnvironmentVariable("SEED"), out var given) ? given : 1;
        var random = new Random(seed);
        for (var round = 0; round < 100; round++)
        {
            using var state = new ConsistentState();
            var expected = new SortedDictionary<string, string?>(StringComparer.Ordinal);
            foreach (var id in Enumerable.Range(0, 20).Where(_ => random.Next(3) > 0))
            {
                expected[Id(id)] = "read  0";
                state.AddRead(new("c", Id(id), "read"u8.ToArray(), DateTimeOffset.UnixEpoch));
            }

            for (var change = random.Next(100); change > 0; change--)
            {
                if (random.Next(50) == 0)
                {
                    state.Empty("other");
                    state.Empty("c");
                    state.AddRead(new("c", Id(26), "of a page that was read before"u8.ToArray()));
                    expected.Clear();
                }

                var (id, body) = (Id(random.Next(25)), random.Next(4) == 0 ? null : change.ToString(CultureInfo.InvariantCulture));
                var (updated, expires) = (DateTimeOffset.FromUnixTimeSeconds(change), random.Next(2) == 0 ? DateTimeOffset.FromUnixTimeSeconds(1000 + change) : default(DateTimeOffset?));
                expected[id] = body is null ? null : $"{body} {expires?.ToUnixTimeSeconds()} {change}";
                state.AddChange(new("c", id, body is null ? null : Encoding.UTF8.GetBytes(body), updated, expires));
            }

            var read = state.Read().Select(d => (d.Id, $"{Encoding.UTF8.GetString(d.Body!)} {d.ExpiresAt?.ToUnixTimeSeconds()} {d.UpdatedAt.ToUnixTimeSeconds()}"));
            Assert.True(expected.Where(e => e.Value is not null).Select(e => (e.Key, e.Value!)).SequenceEqual(read), $"SEED={seed}, round {round}");
        }
    }

    [Fact]
    public void An_export_omits_documents_that_had_expired_by_the_time_of_the_latest_write_it_includes()
    {
        using var state = new ConsistentState();
        var now = DateTimeOffset.UnixEpoch.AddDays(1);
        (string, DateTimeOffset?)[] expiries =
            [("gone", now), ("there", now.AddSeconds(1)), ("always", null), ("epoch", DateTimeOffset.UnixEpoch)];
        foreach (var (id, expires) in expiries)
        {
            state.AddRead(new("c", id, "{}"u8.ToArray(), now.AddDays(-1), expires));
        }

        state.AddChange(new("c", "other", null, now));
        state.DeleteExpired();
        Assert.Equal(["always", "there"], state.Read().Select(d => d.Id));
    }

    private static string Id(int number) => number.ToString("d2", CultureInfo.InvariantCulture);
}
