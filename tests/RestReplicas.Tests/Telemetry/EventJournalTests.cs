using Microsoft.Extensions.Logging;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Telemetry;

namespace RestReplicas.Tests.Telemetry;

[Tier(Tier.Full)]
public sealed class EventJournalTests : FolderTest
{
    private readonly RecordingLogger _log = new();
    private readonly DataDirectory _data;

    public EventJournalTests() => _data = Own(DataDirectory.Open(Folder, "test"));

    private string StatusFile => Path.Combine(Folder, "events", "status.jsonl");

    [Fact]
    public void The_event_journal_keeps_1000_events_per_kind_so_access_events_do_not_evict_status_events()
    {
        using (var history = Open())
        {
            Add(history, EventJournal.Status, 0);
            for (var i = 0; i < 3_000; i++)
            {
                Add(history, EventJournal.Access, i);
            }
        }

        using var later = Open();
        Assert.Equal([0], Numbers(later, EventJournal.Status));
        Assert.Equal(Enumerable.Range(2_000, 1_000).Reverse(), Numbers(later, EventJournal.Access));
        Assert.Equal([2_999, 2_998, 0], Numbers(later, null, limit: 2));
        Assert.Empty(_log.Text);
    }

    [Fact]
    public void The_journal_file_stays_bounded_and_keeps_the_newest_events()
    {
        using (var history = Open())
        {
            for (var i = 0; i < 40; i++)
            {
                history.Add(EventJournal.Status, new { number = i, lastError = new string('x', 100_000) });
                history.Dispose(); // waits for the disk
            }
        }

        Assert.InRange(new FileInfo(StatusFile).Length, 1, 3 * EventFile.MaxBytes);
        using var later = Open();
        Assert.Equal(Enumerable.Range(30, 10).Reverse(), Numbers(later, EventJournal.Status));
    }

    [Theory]
    [InlineData("{\"at\":\"2026-01-01T00:00:00.000Z\",\"number\":8")]
    [InlineData("\0\0\0\0\0\0\0\0\n")]
    [InlineData("[]\n{}\n{\"at\":7}\n")]
    public void Corrupted_journal_lines_are_dropped_and_later_events_are_still_recorded(string damage)
    {
        using (var history = Open())
        {
            Add(history, EventJournal.Status, 1);
        }

        File.AppendAllText(StatusFile, damage);
        using (var history = Open())
        {
            Add(history, EventJournal.Status, 2);
        }

        using var later = Open();
        Assert.Equal([2, 1], Numbers(later, EventJournal.Status));
        Assert.Equal(2, File.ReadAllLines(StatusFile).Length);
    }

    [Fact]
    public async Task An_event_that_failed_to_be_saved_is_written_with_the_next_event()
    {
        var events = Path.GetDirectoryName(StatusFile)!;
        using (var history = Open())
        {
            Add(history, EventJournal.Status, 0);
            history.Dispose();
            Directory.Delete(events, recursive: true);
            File.WriteAllText(events, "no directory");
            Add(history, EventJournal.Status, 1);
            history.Dispose();
            await Eventually.Holds(() => _log.Text.Contains($"'{events}'", StringComparison.Ordinal));
            Assert.Equal([1, 0], Numbers(history, EventJournal.Status));

            File.Delete(events);
            Add(history, EventJournal.Status, 2);
        }

        using var later = Open();
        Assert.Equal([2, 1, 0], Numbers(later, EventJournal.Status));
    }

    private EventJournal Open() => new(_data, new NodeOptions { Name = "n1" }, TimeProvider.System, new Logger<EventJournal>(new LoggerFactory([_log]))) { CloseTimeout = TimeSpan.FromMinutes(1) };

    private static void Add(EventJournal history, string name, int number) => history.Add(name, new { number });

    private static IEnumerable<int> Numbers(EventJournal history, string? name, int limit = EventFile.MaxEvents) =>
        history.Latest(name, limit).Select(e => JsonDocument.Parse(e.Json).RootElement.GetProperty("number").GetInt32());
}
