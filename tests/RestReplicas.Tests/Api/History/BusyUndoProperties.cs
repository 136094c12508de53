using RestReplicas.Model.History;
using RestReplicas.Model.Values;
using RestReplicas.Storage.History;
using RestReplicas.Tests.Api.Queries;
using RestReplicas.Tests.ReferenceModel.Generated;

namespace RestReplicas.Tests.Api.History;

/// <summary>
/// On a cluster with 25 writes a second, reads and undos at random times and positions are compared with a model that has every version.
/// Each answer is exact. Only below the level that stores every version may it be a refusal.
/// </summary>
public sealed class BusyUndoProperties : FolderTest
{
    private static readonly string[] Ids = [.. Enumerable.Range(0, 30).Select(number => $"d{number:D2}")];

    private readonly List<Write> _writes = [];
    private readonly Dictionary<string, int> _seen = [];
    private WebNode _node = null!;
    private Dice _dice = null!;
    private string _seed = "";
    private int _serial;

    /// <param name="trimsLog">Whether the log lacks the entries that are asked for, so that it cannot translate a time.</param>
    [Theory]
    [InlineData(ClusterLevel.AllVersions, false)]
    [InlineData(ClusterLevel.AllVersions, true)]
    [InlineData(ClusterLevel.AllVersions - 1, false)]
    public async Task Each_answer_is_exact_and_only_an_earlier_level_refuses(int level, bool trimsLog)
    {
        foreach (var seed in Dice.Seeds(TestSelection.IsQuickRun ? 1 : 3))
        {
            (string, string)[] log = trimsLog ? [("Storage:LogWindowBytes", "65536"), ("Storage:LogBytes", "65536")] : [];
            await using var node = await WebNode.StartAlone(
                Path.Combine(Folder, $"{seed}"), [HistoryRequests.LongReadTimeout, WebNode.StaysAtLevel(level), .. log]);
            _node = node;
            _dice = new Dice(seed);
            _seed = $"SEED={seed}";
            _writes.Clear();
            await WriteRandomly(150);
            for (var round = 0; round < (TestSelection.IsQuickRun ? 10 : 25); round++)
            {
                await WriteRandomly(60);
                await (trimsLog && round % 2 == 0 ? TrimLog() : Task.CompletedTask);
                await CheckReads(DrawBound());
                await CheckUndo(DrawBound());
            }
        }

        Assert.Contains("exact read", _seen);
        Assert.Contains("restored", _seen);
        Assert.Equal((level < ClusterLevel.AllVersions, trimsLog), (_seen.ContainsKey("refusal"), _seen.ContainsKey("named by time")));
    }

    private static int? NumberIn(JsonElement document) => document.GetProperty("n").GetInt32();

    private static IEnumerable<string> SkippedIn(TestResponse response) => response.Json.TryGetProperty("skippedDocuments", out var all)
        ? all.EnumerateArray().Select(skipped => skipped.GetProperty("id").GetString()!)
        : [];

    private static bool IsBefore(Write write, PointInTime bound) =>
        bound.Position is { } position ? write.Position.Index < position.Index : write.Time < bound.Time;

    private static PointInTime BoundOf(RestorePoint point) => PointInTime.Parse($"{point.Before}")!;

    private Write? LastWrite(string id, PointInTime? before = null) =>
        _writes.FindLast(write => write.Id == id && (before is null || IsBefore(write, before)));

    private string Describe(string id, PointInTime? before = null) => $"{id}={LastWrite(id, before)?.Number}";

    private PointInTime DrawBound()
    {
        var write = _writes[^(1 + _dice.Below(_dice.Pick(20, 60, 150)))];
        return PointInTime.Parse(_dice.Chance(50) ? $"{write.Position}" : Rfc3339.Of(write.Time - _dice.Below(2)))!;
    }

    private HistoryGap? GapAt(PointInTime bound) => _node.Reader.FindState(bound).Gap;

    /// <summary>Returns the bound to ask for instead, if the response is a refusal.</summary>
    private PointInTime? NearestInRefusal(TestResponse response, PointInTime at)
    {
        if (response.Status != 422)
        {
            return null;
        }

        Count("refusal");
        Assert.Equal($"{GapAt(at)!.Previous.Before}", response.IsProblem(422, "no-restore-point").Field("before"));
        return PointInTime.Parse(response.Field("before")!);
    }

    private Task TrimLog()
    {
        var last = _node.Reader.Applied.Index;
        return Eventually.Holds(async () =>
        {
            await _node.Put("/v1/other/large", $$"""{"text":"{{new string('x', 300_000)}}"}""");
            return _node.Status.View.Base > last;
        });
    }

    private void Count(string kind) => _seen[kind] = _seen.GetValueOrDefault(kind) + 1;

    private async Task WriteRandomly(int count)
    {
        for (var i = 0; i < count; i++)
        {
            _node.Clock.MillisecondsAhead += _dice.Pick(0, 40, 80);
            var id = Ids[_dice.Below(_dice.Pick(3, 10, Ids.Length))];
            var number = ++_serial;
            var json = $$"""{"n":{{number}},"isEven":{{(number % 2 == 0 ? "true" : "false")}}}""";
            switch (_dice.Below(300))
            {
                case 0:
                    var emptying = await _node.Send("DELETE", "/v1/things?all=true");
                    Array.ForEach(Array.FindAll(Ids, Exists), each => Record(each, emptying, number: null));
                    break;
                case 1:
                    var put = $$"""{"op":"put","collection":"things","id":"{{id}}","document":{{json}}}""";
                    Record(id, await _node.Post("/v1/_batch", $$"""{"operations":[{{put}}]}"""), number);
                    break;
                case < 90 when Exists(id):
                    Record(id, await _node.Send("DELETE", $"/v1/things/{id}"), number: null);
                    break;
                default:
                    Record(id, await _node.Put($"/v1/things/{id}", json), number);
                    break;
            }
        }

        bool Exists(string id) => LastWrite(id)?.Number is not null;
    }

    private void Record(string id, TestResponse response, int? number)
    {
        Assert.True(response.Status < 300, response.Text);
        Record(id, Position.Parse(response["Replica-Position"]!), number);
    }

    private void Record(string id, Position position, int? number) =>
        _writes.Add(new Write(id, position, _node.Reader.AppliedEntry(position)!.Timestamp, number));

    private async Task CheckReads(PointInTime at)
    {
        foreach (var id in Ids)
        {
            await CheckRead(id, at);
        }

        var list = await _node.Get($"/v1/things?.at={at.Text}");
        if (NearestInRefusal(list, at) is { } nearest)
        {
            await CheckReads(nearest);
            return;
        }

        var named = PointInTime.Parse(list.Is(200)["Replica-At"]!)!;
        Count(named.Position is null ? "named by time" : "named by position");
        var existing = Ids.Where(id => LastWrite(id, at)?.Number is not null).ToList();
        Assert.Equal(
            existing.Select(id => Describe(id, at)),
            list.PageItems().Select(item => $"{item.GetProperty("id")}={NumberIn(item.GetProperty("document"))}"));
        Assert.Equal(Ids.Select(id => Describe(id, at)), Ids.Select(id => Describe(id, named)));
        var totals = (await _node.Get($"/v1/things/_summary?sum=n&.at={at.Text}")).PageItems();
        Assert.Equal(existing.Sum(id => LastWrite(id, at)!.Number), existing is [] ? 0 : totals.SumOfTotals("n"));
    }

    private async Task CheckRead(string id, PointInTime at)
    {
        var read = await _node.Get($"/v1/things/{id}?.at={at.Text}");
        var request = $"{_seed}: {id} at {at.Text}";
        if (NearestInRefusal(read, at) is not null)
        {
            Assert.False(IsStored(LastWrite(id, at), GapAt(at)!), $"{request} is refused, although its version is stored");
            return;
        }

        var number = read.Status == 404 ? null : NumberIn(read.Is(200).Json);
        Assert.True(LastWrite(id, at)?.Number == number, $"{request} is {number}, and not {Describe(id, at)}");
        if (read["Replica-At"] is { } same)
        {
            Assert.Equal(Describe(id, at), Describe(id, PointInTime.Parse(same)));
        }

        Count("exact read");
    }

    /// <summary>Whether a write has made a version that existed at one of the gap's ends.</summary>
    private bool IsStored(Write? write, HistoryGap gap) => write is { Number: not null } && AtEndsOf(gap, write.Id).Contains(write);

    private Write?[] AtEndsOf(HistoryGap gap, string id) =>
        [LastWrite(id, BoundOf(gap.Previous)), LastWrite(id, gap.Next is { } next ? BoundOf(next) : null)];

    private async Task CheckUndo(PointInTime at)
    {
        var later = _writes.FindAll(write => !IsBefore(write, at) && write.Position.Index > (at.Position?.Index ?? 0));
        var until = later is [] || _dice.Chance(30) ? null : PointInTime.Parse($"{_dice.Pick(later).Position}");
        var onlyEven = _dice.Chance(30);
        var end = until is null ? "" : $"&.until={until.Text}";
        var filter = onlyEven ? "&isEven=true" : "";
        var url = $"/v1/things/_restore?.at={at.Text}{end}{filter}";

        var preview = await _node.Send("POST", $"{url}&preview=true");
        var undo = await _node.Send("POST", url);
        if (NearestInRefusal(undo, at) is { } nearest)
        {
            preview.IsProblem(422, "no-restore-point");
            await CheckUndo(nearest);
            return;
        }

        undo.IsFinishedChange();
        var named = SkippedIn(undo).ToList();
        Assert.Equal(SkippedIn(preview), named);
        Assert.Equal($"{named.Count}", undo.Field("skipped"));
        var stored = (await _node.Get("/v1/things")).PageItems().ToDictionary(item => item.GetProperty("id").GetString()!);
        var restored = new List<string>();
        foreach (var id in Ids)
        {
            var then = LastWrite(id, at);
            var last = LastWrite(id);
            var isSelected = then is { Number: { } selected } && (!onlyEven || selected % 2 == 0);
            var isUndone = isSelected && (until is null ? last!.Number is null : IsBefore(last!, until));
            var wanted = isUndone ? then!.Number : last?.Number;
            var actual = stored.TryGetValue(id, out var item) ? NumberIn(item.GetProperty("document")) : null;
            var request = $"{_seed}: {id} is {actual} after {url}, and not {wanted}: {undo.Text}";
            Assert.True(actual == wanted, request);
            if (actual != last?.Number)
            {
                restored.Add(id);
                Count("restored");
            }
        }

        Assert.Equal(string.Join(',', restored), preview.JoinItemField("id"));
        foreach (var (id, item) in stored.Where(each => restored.Contains(each.Key)))
        {
            Record(id, Position.Parse(item.GetProperty("version").GetString()!), NumberIn(item.GetProperty("document")));
        }
    }

    /// <param name="Number">The content; null for a deletion.</param>
    private sealed record Write(string Id, Position Position, long Time, int? Number);
}
