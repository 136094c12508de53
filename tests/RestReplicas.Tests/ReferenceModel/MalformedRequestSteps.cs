namespace RestReplicas.Tests.ReferenceModel;

/// <summary>Requests with something odd in them. Each is answered, or refused with a reason; and a write that cannot be changes nothing, which all later steps would see.</summary>
internal sealed class MalformedRequestSteps(World world)
{
    /// <summary>A valid position, which no world reaches.</summary>
    private const string Unreached = "7.48213";

    private static readonly string[] Odd =
    [
        "", "%00", "x%00", "%2F", "..", "%2e%2e", "%c0%af", "%ed%a0%80", "%ff", "%", "%zz", "+", "_", "_x", "*", "-1", "01.1", "1.1%00", Unreached, "99999999999999999999.1", "NaN", "null",
        "x'%20OR%20'1'='1", "';DROP%20TABLE%20documents;--", "\"", "{}", "[eq]", "a[in]", "a.b.c", "%0d%0aX:%20y", "%D9%A1.%D9%A1", "%F0%9F%98%80", "AAAA", "====", new('x', 200), new('9', 400), new('.', 3000),
    ];

    private static readonly string[] Paths =
    [
        "/v1/a/#", "/v1/#/d1", "/v1/#", "/v1/a/_indexes/#", "/v1/a/#/_versions", "/v1/a/_restore", "/v1/_positions/#", "/v1/_batch",
        "/v1/a/_changes", "/v1/a/_summary", "/v1/a/_schema", "/v1/#/_schema", "/v1/a/d1", "/v1/a", "/#", "/health/#",
    ];

    private static readonly string[] Parameters =
        ["consistency", "maxStaleness", "minPosition", "timeout", "limit", "cursor", "acks", "sort", "fields", "since", "wait", "include", "expires", ".at", ".until", "group", "sum", "n[gte]", "all", "keep", "#"];

    private static readonly string[] Headers =
        ["If-Match", "If-None-Match", "If-Modified-Since", "Prefer", "Cache-Control", "Accept", "Accept-Encoding", "Cookie", "X-Forwarded-For", "Range", "Last-Event-ID", "Origin"];

    private static readonly string[] Bodies =
        ["", "{}", "[]", "null", """{"a":1,"a":2}""", """{"a":""", """[{"op":"move","from":"/~2","path":""}]""", """{"operations":[{"put":{}}]}""", """{"path":"a..b"}""", new('[', 5000)];

    public async Task Do(MalformedRequestStep step)
    {
        var random = new Random(step.Seed);
        var method = One(["GET", "GET", "HEAD", "PUT", "POST", "DELETE", "PATCH", "TRACE", "PURGE"]);
        var target = $"{One(Paths)}?{One(Parameters)}={One(Odd)}".Replace("#", One(Odd), StringComparison.Ordinal);
        var isRead = method is "GET" or "HEAD";
        (string, string) header = isRead ? (One(Headers), One(Odd)) : ("Idempotency-Key", "two words"); // which no write can have
        var answer = await world.Nodes.SendRawTarget(
            method, target, isRead ? null : WebNode.Json(Encoding.UTF8.GetBytes(One(Bodies))), header);
        var isRefused = answer.Status is >= 400 and < 500;
        var hasWaitedInVain = answer.Status == 504 && target.EndsWith($"={Unreached}", StringComparison.Ordinal);
        var isAnswered = isRead && (answer.Status < 400 || hasWaitedInVain);
        Assert.True(isRefused || isAnswered, $"{answer.Status} to {method} {target} with {header}: {answer.Text}");
        if (answer.Status >= 400 && method != "HEAD")
        {
            answer.IsProblem(answer.Status, answer.Field("type")!);
        }

        string One(string[] some) => some[random.Next(some.Length)];
    }
}
