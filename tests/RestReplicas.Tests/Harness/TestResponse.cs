using RestReplicas.Api.Errors;

namespace RestReplicas.Tests.Harness;

/// <summary>An HTTP answer, whole.</summary>
internal sealed class TestResponse
{
    private static readonly string[] Advice = ["hint", "unfitDocuments", "skippedDocuments"];
    private static readonly string[] OfProblems = ["type", "title", "status", "detail", "outcome", "leader"];

    private readonly Dictionary<string, string> _headers;

    public TestResponse(HttpResponseMessage response, byte[] body)
    {
        Status = (int)response.StatusCode;
        Bytes = body;
        _headers = response.Headers.Concat(response.Content.Headers)
            .ToDictionary(h => h.Key, h => string.Join(", ", h.Value), StringComparer.OrdinalIgnoreCase);
    }

    public int Status { get; }

    public byte[] Bytes { get; }

    public string Text => Encoding.UTF8.GetString(Bytes);

    public JsonElement Json => JsonDocument.Parse(Bytes, new() { MaxDepth = 1000 }).RootElement;

    /// <summary>The response to a bulk change without its advice, which a retry may lack, and without the fields of a problem.</summary>
    public string Counts =>
        $"{{{string.Join(',', Json.EnumerateObject().Where(each => !Advice.Contains(each.Name) && !OfProblems.Contains(each.Name)))}}}";

    /// <summary>The ids that a restore names as skipped, separated by commas.</summary>
    public string SkippedIds =>
        string.Join(',', Json.GetProperty("skippedDocuments").EnumerateArray().Select(each => each.GetProperty("id")));

    public IEnumerable<string> Headers => _headers.Keys;

    /// <summary>The header's value; null if the header is missing.</summary>
    public string? this[string header] => _headers.GetValueOrDefault(header);

    public string? Field(string name) => Json.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value.ToString() : null;

    /// <summary>Fails the test unless this is that problem, whole and well formed.</summary>
    public TestResponse IsProblem(int status, string type, string outcome = "none")
    {
        Assert.True(Status == status && this["Content-Type"] == ContentTypes.Problem, $"{Status} {this["Content-Type"]}: {Text}");
        Assert.Equal((type, outcome), (Field("type"), Field("outcome")));
        Assert.Equal(status, Json.GetProperty("status").GetInt32());
        Assert.EndsWith(".", Field("title"), StringComparison.Ordinal);
        Assert.Matches("\\.\\)?$", Field("detail")); // sentences, which say what to do
        Assert.True(outcome == "none" || status is 409 or 500 or 502 or 504, "only after these may something have happened");
        Assert.DoesNotContain("   at ", Text, StringComparison.Ordinal);
        Assert.Equal(status is 503 or 429, this["Retry-After"] is not null);
        return this;
    }

    /// <summary>Fails the test unless a bulk change has come to its end, and has left out documents.</summary>
    public TestResponse IsIncomplete() => IsProblem(409, "incomplete", "committed");

    /// <summary>Fails the test unless a bulk change that was asked to finish has the status that fits its fields.</summary>
    public TestResponse IsFinishedChange() =>
        Field("unfit") is not (null or "0") || Field("incomplete") is not null ? IsIncomplete() : Is(200);

    /// <summary>Fails the test unless the problem's detail has all of these facts, in whatever words.</summary>
    public TestResponse AssertDetailContains(params string[] facts)
    {
        Assert.True(Field("detail").ContainsAll(facts), Text);
        return this;
    }

    public TestResponse Is(int status)
    {
        Assert.True(Status == status, $"{Status}: {Text}");
        return this;
    }
}
