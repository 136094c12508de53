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

    /// <summary>A new leader finishes no upgrade for 30 seconds, because it may not know all learners yet.</summary>
    private static readonly TimeSpan WaitForLearners = TimeSpan.FromSeconds(31);

    public async Task<string> Record()
    {
        var settings = example.Stage == Stage.Keys ? RevocationRequests.BothKeys : [];
        await using var cluster = WebCluster.Empty(voters: example.Stage >= Stage.Leader ? 3 : 1, settings);
        var node = await Start(cluster);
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

    private static async Task<bool> HandOver(WebNode leader) => (await leader.Send("POST", "/cluster/transfer?to=n1")).Status == 200;

    private static string SelectMetrics(string text) =>
        string.Join('\n', text.Split('\n').Where(line => line.Split(' ', '{').Take(3).Intersect(Metrics).Any()).Append("…"));

    private async Task<WebNode> Start(WebCluster cluster)
    {
        if (example.Stage == Stage.Upgraded)
        {
            await cluster.Start("n1", WebNode.StaysAtLevel(7));
            await cluster.Leader();
            await cluster.Stop("n1");
        }

        foreach (var name in cluster.Voters.Keys)
        {
            await cluster.Start(name);
        }

        var leader = cluster["n1"];
        await Eventually.Holds(async () => await cluster.Leader() is var other && (other == leader || await HandOver(other)));
        await Eventually.Holds(async () => (await leader.Get("/health/leader")).Status == 200);
        foreach (var (id, json) in example.Stage == Stage.Books ? RouteExamples.Books : [])
        {
            (await leader.Put($"/v1/books/{id}", json)).Is(201);
        }

        if (example.Stage == Stage.LeaderWithLearner)
        {
            await cluster.Start("n4");
        }

        if (example.Stage == Stage.Upgraded)
        {
            await Task.Delay(WaitForLearners, Cancelled);
        }

        await Task.WhenAll(cluster.Nodes.Select(node => node.CatchesUpWith(leader)));
        await Task.WhenAll(cluster.Nodes.Select(node => Eventually.Holds(async () => (await node.Get("/health/ready")).Status == 200)));
        return example.Stage == Stage.Follower ? cluster["n2"] : leader;
    }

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
            "application/json" or "application/problem+json" => JsonLayout.Format(await response.Content.ReadAsStringAsync(Cancelled)),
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
