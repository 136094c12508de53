namespace RestReplicas.Harness.BulkChanges;

/// <summary>Drives one bulk change to its end over plain HTTP, as the guide says, and adds up its parts.</summary>
/// <param name="addresses">The URLs of the nodes, or of a balancer. After a failure, the caller takes the next one.</param>
/// <param name="route">A route that takes the query as its body.</param>
/// <param name="fields">The fields of the body, without <c>limit</c> and <c>cursor</c>.</param>
internal sealed class BulkCaller(HttpClient http, IReadOnlyList<string> addresses, string route, string fields)
{
    /// <summary>Below level 9, an unknown outcome stays unknown, so a caller gives up at some time.</summary>
    private const int MaxUnknownOutcomes = 5;

    private const int LongTimeout = 60_000;

    private static readonly string[] CountNames = ["patched", "deleted", "restored", "erased"];

    private int _address;

    public string? Key { get; init; }

    /// <summary>Whether the caller sends <c>Prefer: partial</c>.</summary>
    public bool AcceptsParts { get; init; }

    /// <summary>The <c>limit</c> of each part.</summary>
    public int? Limit { get; init; }

    /// <summary>The time limit of the first request in milliseconds. It doubles until the caller has a cursor.</summary>
    public int FirstTimeout { get; init; } = LongTimeout;

    /// <summary>Runs after each part but the last one.</summary>
    public Func<Task> BetweenParts { get; set; } = () => Task.CompletedTask;

    /// <summary>Whether a request without a key and a cursor may be repeated, as that of an erasure.</summary>
    public bool IsAlwaysRepeatable { get; init; }

    /// <summary>The number of documents that the counted responses have changed.</summary>
    public int Changed { get; private set; }

    /// <summary>The number of documents that the counted responses have left out.</summary>
    public int LeftOut { get; private set; }

    public bool HasCursor { get; private set; }

    /// <summary>Whether a request without a key and a cursor may have had an effect that is not counted.</summary>
    public bool HasLostBeginning { get; private set; }

    /// <summary>Whether an erasure has reported a node that it could not search.</summary>
    public bool HasUnsearched { get; private set; }

    /// <summary>The responses, for the message of a failure.</summary>
    public List<string> Responses { get; } = [];

    /// <summary>Sends the whole call. Returns false if its outcome stays unknown.</summary>
    public async Task<bool> Run()
    {
        Changed = 0;
        LeftOut = 0;
        string? cursor = null;
        var timeout = FirstTimeout;
        var unknownOutcomes = 0;
        var isFinished = false;
        await Eventually.Holds(
            async () =>
            {
                var (status, body) = await Send(cursor, cursor is null ? timeout : LongTimeout);
                timeout = Math.Min(timeout * 2, LongTimeout);
                var type = StringOf(body, "type");
                if (status != HttpStatusCode.OK && type is not ("unfinished" or "incomplete"))
                {
                    Assert.True((int)status is 429 or 502 or 503 or 504 || type == "outcome-unknown", Responses[^1]);
                    var isLost = Key is null && cursor is null && StringOf(body, "outcome") != "none";
                    HasLostBeginning |= isLost;
                    return (isLost && !IsAlwaysRepeatable) || (type == "outcome-unknown" && IsGivingUp(++unknownOutcomes));
                }

                var next = StringOf(body, "next");
                if (next is not null && Key is not null && !AcceptsParts)
                {
                    return false; // continues by the key alone
                }

                if (cursor is null && Key is null && IsBeforeFirstErasure(body))
                {
                    HasLostBeginning = true;
                    return false;
                }

                Count(body);
                cursor = next;
                isFinished = next is null;
                HasCursor |= !isFinished;
                await (isFinished ? Task.CompletedTask : BetweenParts());
                return isFinished;
            },
            () => $"the change ends:\n{this}");
        return isFinished;
    }

    public override string ToString() => string.Join('\n', Responses.Prepend($"{route}, key {Key ?? "none"}"));

    private static string? StringOf(JsonElement body, string name) => body.TryGetProperty(name, out var value) ? value.GetString() : null;

    private static int NumberOf(JsonElement body, string name) => body.TryGetProperty(name, out var value) ? value.GetInt32() : 0;

    /// <summary>The cursor of such a response leads to no record, so its parts would not count the steps of lost attempts.</summary>
    private static bool IsBeforeFirstErasure(JsonElement body) =>
        body.TryGetProperty("erased", out var erased) && erased.GetInt32() == 0 && StringOf(body, "next") is not null;

    private bool IsGivingUp(int unknownOutcomes) => !IsAlwaysRepeatable && unknownOutcomes >= MaxUnknownOutcomes;

    private void Count(JsonElement body)
    {
        Changed += CountNames.Sum(name => NumberOf(body, name));
        LeftOut += NumberOf(body, "unfit") + NumberOf(body, "skipped");
        HasUnsearched |= body.TryGetProperty("unsearched", out var nodes) && nodes.GetArrayLength() > 0;
    }

    /// <summary>A broken connection counts as 502. A response that is not JSON has no fields.</summary>
    private async Task<(HttpStatusCode Status, JsonElement Body)> Send(string? cursor, int timeout)
    {
        var url = $"{addresses[_address % addresses.Count]}{route}?timeout={timeout}";
        var body = $"{{{fields}{(Limit is null ? "" : $",\"limit\":{Limit}")}{(cursor is null ? "" : $",\"cursor\":\"{cursor}\"")}}}";
        try
        {
            var reply = await http.Ask("POST", url, body, ("Idempotency-Key", Key), ("Prefer", AcceptsParts ? "partial" : null));
            Responses.Add($"{(int)reply.Status} {reply.Text}");
            _address += reply.IsSuccess ? 0 : 1;
            return (reply.Status, JsonElement.Parse(reply.Text.StartsWith('{') ? reply.Text : "{}"));
        }
        catch (Exception error) when (error is HttpRequestException or SocketException)
        {
            Responses.Add(error.Message);
            _address++;
            return (HttpStatusCode.BadGateway, JsonElement.Parse("{}"));
        }
    }
}
