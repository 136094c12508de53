using RestReplicas.Tests.ReferenceModel.Generated;

namespace RestReplicas.Tests.Api.BulkChanges;

internal enum Continuation
{
    ByKey,
    ByCursor,
    ByBoth,
}

/// <summary>
/// Drives one bulk change to its end, as the guide says, and adds up its parts. Its time limits are tiny, it sends requests twice at once,
/// it loses responses, and the leader changes after a random step.
/// </summary>
/// <param name="url">The route that takes the query as its body.</param>
/// <param name="fields">The fields of the body, without <c>limit</c> and <c>cursor</c>.</param>
internal sealed class UnreliableCaller(WebCluster cluster, Dice dice, Continuation continuation, string url, string fields)
{
    private const int MaxAttempts = 200;

    /// <summary>After this many attempts, the caller allows enough time, so that a slow machine comes to an end.</summary>
    private const int ShortAttempts = 25;

    private static readonly string[] Counted = ["deleted", "patched", "unfit", "restored", "skipped", "erased", "current"];

    private readonly string? _key = continuation == Continuation.ByCursor ? null : $"key-{dice.Below(int.MaxValue)}";
    private readonly Dictionary<string, int> _totals = [];
    private int _attempts;

    public bool TakesLimit { get; init; } = true;

    /// <summary>Whether the caller has discarded the response of a request without a cursor that may have finished the change.</summary>
    public bool HasLostBeginning { get; private set; }

    /// <summary>The response that has ended the change.</summary>
    public TestResponse Last { get; private set; } = null!;

    public int Total(string count) => _totals.GetValueOrDefault(count);

    /// <summary>Returns false if the change cannot be continued, because it has no key, and its first step is uncertain.</summary>
    public async Task<bool> Run()
    {
        _totals.Clear();
        string? cursor = null;
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var isRepeatable = _key is not null || cursor is not null;
            Last = await SendUnreliably(cursor, isRepeatable);
            var next = Last.Field("next");
            var hasCounts = Last.Status == 200 || Last.Field("type") is "unfinished" or "incomplete";
            if (!hasCounts)
            {
                Assert.True(Last.Status is 429 or 502 or 503 or 504 || Last.Field("type") == "outcome-unknown", Last.Text);
                NoteDiscarded(Last, cursor);
                if (!isRepeatable && Last.Field("outcome") != "none")
                {
                    return false;
                }

                continue;
            }

            Assert.True(Last.Field("type") != "unfinished" || Last.Status == (_key is null ? 409 : 504), Last.Text);
            if (next is not null && (continuation == Continuation.ByKey || (isRepeatable && dice.Chance(25))))
            {
                NoteDiscarded(Last, cursor);
                continue;
            }

            Count(Last);
            if (next is null)
            {
                return true;
            }

            cursor = next;
        }

        throw new InvalidOperationException($"The change does not end: {Last.Text}");
    }

    private void Count(TestResponse part)
    {
        foreach (var name in Counted)
        {
            _totals[name] = Total(name) + int.Parse(part.Field(name) ?? "0", CultureInfo.InvariantCulture);
        }
    }

    private void NoteDiscarded(TestResponse response, string? cursor)
    {
        var mayHaveFinished = response.Status == 200 ? response.Field("next") is null : response.Field("outcome") != "none";
        HasLostBeginning |= cursor is null && mayHaveFinished;
    }

    private async Task<TestResponse> SendUnreliably(string? cursor, bool isRepeatable)
    {
        while (true)
        {
            var leader = await cluster.AnyLeader();
            var transferAt = dice.Chance(25) ? leader.Status.Applied.Index + dice.Below(4) : long.MaxValue;
            var attempts = dice.Repeat(1, isRepeatable && dice.Chance(40) ? 3 : 1, () => Send(cursor, isRepeatable));
            var isLost = isRepeatable && dice.Chance(25);
            var all = Task.WhenAll(attempts);
            await Transfer(leader, transferAt, all);
            var responses = await all;
            responses.Skip(isLost ? 0 : 1).ToList().ForEach(response => NoteDiscarded(response, cursor));
            if (!isLost)
            {
                return responses[0];
            }
        }
    }

    private static async Task Transfer(WebNode leader, long index, Task attempts)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        var reached = leader.Node.WaitForStatus(status => status.Applied.Index >= index, Eventually.Limit, end.Token).AsTask();
        if (await Task.WhenAny(reached, attempts) == reached)
        {
            await leader.Send("POST", "/cluster/transfer");
        }

        await end.CancelAsync();
    }

    private Task<TestResponse> Send(string? cursor, bool isRepeatable)
    {
        var timeout = isRepeatable && ++_attempts < ShortAttempts ? dice.Pick(5, 10, 20, 40, 80, 2000) : 30_000;
        var wantsParts = continuation != Continuation.ByKey;
        var limit = wantsParts && TakesLimit && dice.Chance(60) ? $",\"limit\":{dice.Pick(1, 30, 70, 150)}" : "";
        var body = $"{{{fields}{limit}{(cursor is null ? "" : $",\"cursor\":\"{cursor}\"")}}}";
        List<(string, string)> headers = _key is null ? [] : [("Idempotency-Key", _key)];
        if (wantsParts && dice.Chance(50))
        {
            headers.Add(("Prefer", "partial"));
        }

        return dice.Pick([.. cluster.Nodes.OrderBy(node => node.Name)]).Post($"{url}?timeout={timeout}", body, [.. headers]);
    }
}
