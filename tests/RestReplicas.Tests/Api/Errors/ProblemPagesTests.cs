using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;

namespace RestReplicas.Tests.Api.Errors;

[Tier(Tier.Full)]
public sealed class ProblemPagesTests : FolderTest
{
    /// <summary>A write that met a bug may have happened, and nobody is shown a stack trace, not even in development.</summary>
    [Fact]
    public async Task An_unhandled_exception_gets_a_500_problem_without_internal_details()
    {
        var url = $"http://127.0.0.1:{Ports.Free()}";
        var peers = $"http://127.0.0.1:{Ports.Free()}";
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions
        {
            EnvironmentName = "Development",
            Args =
            [
                "--Node:Name=n1", $"--Node:PublicUrl={url}", $"--Node:PeerUrl={peers}", $"--Cluster:Voters:n1={peers}",
                $"--Node:DataDirectory={Folder}",
            ],
        });
        builder.Logging.ClearProviders();
        await using var app = Program.Compose(builder);
        app.Run(_ => throw new InvalidOperationException("the secret inside"));
        await app.StartAsync(TestContext.Current.CancellationToken);
        using var http = new HttpClient { BaseAddress = new(url) };

        foreach (var (method, outcome) in new[] { (HttpMethod.Put, "unknown"), (HttpMethod.Get, "none") })
        {
            using var request = new HttpRequestMessage(method, "/v1/books/x");
            using var response = await http.SendAsync(request, TestContext.Current.CancellationToken);
            var answer = new TestResponse(response, await response.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));

            answer.IsProblem(500, "internal-error", outcome);
            Assert.DoesNotContain("secret", answer.Text, StringComparison.Ordinal);
            Assert.Equal("n1", answer["Replica-Node"]);
        }

        await app.StopAsync(TestContext.Current.CancellationToken);
    }
}
