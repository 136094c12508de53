using Microsoft.AspNetCore.WebUtilities;
using RestReplicas.Tests.Api.Access;

namespace RestReplicas.Tests.Manual.Reference;

/// <summary>Sends a route's example to new nodes, and returns their response as the reference prints it.</summary>
internal sealed partial class ResponseRecorder(Route route, RouteExample example)
{
    /// <summary>On a busy machine, a report may lack a node's fields for a while.</summary>
    private const int ReportAttempts = 20;

    private static readonly TimeSpan BetweenAttempts = TimeSpan.FromMilliseconds(500);

    /// <summary>The metrics that the reference shows.</summary>
    private static readonly string[] Metrics = ["restreplicas_serving", "restreplicas_role"];

    public async Task<string> Record()
    {
        await using var cluster = Stages.PrepareCluster(example.Stage);
        var node = await Stages.Start(cluster, example.Stage);
        await example.Before(node);
        return example.IsReport ? await RecordReport(Ask) : await Ask();

        async Task<string> Ask() => MakeSteady(await Send(node), cluster);
    }

    /// <summary>Returns the printed report as soon as a response has its form, and otherwise the last response.</summary>
    private async Task<string> RecordReport(Func<Task<string>> ask)
    {
        for (var attempt = 1; attempt < ReportAttempts; attempt++)
        {
            if (PrintedReport.FindSameForm(route, await ask()) is { } printed)
            {
                return printed;
            }

            await Task.Delay(BetweenAttempts, Cancelled);
        }

        return await ask();
    }

    private string MakeSteady(string response, WebCluster cluster)
    {
        foreach (var each in cluster.Nodes)
        {
            response = response
                .Replace($"{each.Url}\"", $"http://{each.Name}:8081\"", StringComparison.Ordinal)
                .Replace($"{each.Status.Address.PeerUrl}\"", $"http://{each.Name}:9081\"", StringComparison.Ordinal);
        }

        response = response.Replace(ProductVersion.Version, "1.0.X", StringComparison.Ordinal);

        // After a restart, or with several nodes, a position depends on the elections.
        response = example is { Stage: >= Stage.Upgraded, IsReport: false } ? Position().Replace(response, "2.4") : response;
        return GeneratedId().Replace(Time().Replace(response, "2026-12-22T18:27:03.125"), "0199f3c2-6f1b-7d40-9a53-3b7d5a1c2e4f");
    }

    private static async Task<string> ReadFirstEvent(HttpContent content)
    {
        using var reader = new StreamReader(await content.ReadAsStreamAsync(Cancelled));
        List<string> lines = [];
        while (lines is [] || !lines[^1].StartsWith("data:", StringComparison.Ordinal))
        {
            lines.Add(await reader.ReadLineAsync(Cancelled) ?? throw new EndOfStreamException());
        }

        return string.Join('\n', lines);
    }

    private static string SelectMetrics(string text) =>
        string.Join('\n', text.Split('\n').Where(line => line.Split(' ', '{').Take(3).Intersect(Metrics).Any()).Append("…"));

    private async Task<string> Send(WebNode node)
    {
        using var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false });
        using var request = new HttpRequestMessage(new(route.Method), node.Url + example.Target);
        request.Content = example.Body is { } json ? WebNode.Content(json) : null;
        if (example.Stage == Stage.Keys)
        {
            request.Headers.Add(RevocationRequests.Admin.Item1, RevocationRequests.Admin.Item2);
        }

        using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Cancelled);
        var mediaType = response.Content.Headers.ContentType?.MediaType;
        var body = mediaType switch
        {
            null => null,
            "application/json" or "application/problem+json" =>
                JsonLayout.Format(await response.Content.ReadAsStringAsync(Cancelled)),
            "text/event-stream" => await ReadFirstEvent(response.Content),
            "text/plain" => SelectMetrics(await response.Content.ReadAsStringAsync(Cancelled)),
            _ => "…",
        };
        var status = (int)response.StatusCode;
        Assert.True(response.IsSuccessStatusCode, $"{route.Name} gets {status}: {body}");
        var line = $"HTTP/1.1 {status} {ReasonPhrases.GetReasonPhrase(status)}";
        return body is null ? line : $"{line}\nContent-Type: {mediaType}\n\n{body}";
    }

    [GeneratedRegex(@"(?<="")\d+\.\d+(?="")")]
    private static partial Regex Position();

    [GeneratedRegex(@"\d{4}-\d\d-\d\dT[\d:.]+")]
    private static partial Regex Time();

    [GeneratedRegex(@"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")]
    private static partial Regex GeneratedId();
}
