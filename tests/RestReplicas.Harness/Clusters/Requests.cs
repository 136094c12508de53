namespace RestReplicas.Harness.Clusters;

/// <summary>A response whose body has been read.</summary>
internal sealed record Reply(HttpStatusCode Status, string Text, HttpResponseMessage Response)
{
    public bool IsSuccess => Response.IsSuccessStatusCode;

    /// <summary>The body; the test fails if the request did.</summary>
    public JsonElement Json => JsonElement.Parse(Succeeded().Text);

    public string Header(string name) => Response.Headers.GetValues(name).Single();

    /// <summary>Fails the test if the request did.</summary>
    public Reply Succeeded()
    {
        Assert.True(IsSuccess, $"{(int)Status} {Text}");
        return this;
    }
}

/// <summary>Requests with JSON. An array is sent as a JSON Patch.</summary>
internal static class Requests
{
    public static Task<Reply> Get(this HttpClient http, string url) => http.Ask("GET", url);

    public static Task<Reply> Put(this HttpClient http, string url, string? json) => http.Ask("PUT", url, json);

    public static Task<Reply> Ask(this HttpClient http, string method, string url, string? json = null, params (string Name, string? Value)[] headers) =>
        http.Ask(method, new Uri(url, UriKind.RelativeOrAbsolute), json, headers);

    /// <param name="headers">Those without a value are left out.</param>
    public static async Task<Reply> Ask(this HttpClient http, string method, Uri url, string? json, params (string Name, string? Value)[] headers)
    {
        using var request = new HttpRequestMessage(new(method), url);
        request.Content = json is null ? null : new StringContent(json, Encoding.UTF8, json[0] == '[' ? "application/json-patch+json" : "application/json");
        foreach (var (name, value) in headers.Where(header => header.Value is not null))
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }

        var answer = await http.SendAsync(request, Cancelled);
        return new(answer.StatusCode, await answer.Content.ReadAsStringAsync(Cancelled), answer);
    }
}
