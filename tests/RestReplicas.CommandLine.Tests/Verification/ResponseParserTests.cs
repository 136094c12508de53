using System.Net.Http.Headers;
using RestReplicas.Operations.Verification;
using RestReplicas.Protocol;

namespace RestReplicas.CommandLine.Tests.Verification;

/// <summary>What the checker takes an answer for.</summary>
public sealed class ResponseParserTests
{
    private static readonly Operation Put = new() { Client = "c", Key = "k", Kind = OperationKind.Put, Value = "a", Sent = TimeSpan.Zero, Ended = TimeSpan.Zero };
    private static readonly Operation Delete = Put with { Kind = OperationKind.Delete, Value = null };
    private static readonly Operation Read = Put with { Kind = OperationKind.Read, Value = null };

    [Fact]
    public async Task The_log_position_and_whether_the_document_existed_are_parsed_from_a_successful_write_response()
    {
        Assert.Equal((OperationOutcome.Done, true, false, new Position(new(7), 9)), Told(await ResponseParser.OfWrite(Put, Answer(201, tag: "7.9"))));
        Assert.Equal((OperationOutcome.Done, true, true, new Position(new(7), 9)), Told(await ResponseParser.OfWrite(Put, Answer(200, tag: "7.9"))));
        Assert.Equal((OperationOutcome.Done, true, true, new Position(new(7), 9)), Told(await ResponseParser.OfWrite(Delete, Answer(204, position: "7.9"))));
        Assert.Equal((OperationOutcome.Done, true, null, new Position(new(7), 9)), Told(await ResponseParser.OfWrite(Put, Answer(504, """{"outcome":"committed","position":"7.9"}"""))));
    }

    [Fact]
    public async Task A_write_response_without_success_is_classified_as_precondition_failed_or_not_applied_or_outcome_unknown()
    {
        Assert.Equal((OperationOutcome.Declined, false, true, null), Told(await ResponseParser.OfWrite(Put, Answer(412, """{"outcome":"none","current":"7.8"}"""))));
        Assert.Equal((OperationOutcome.Declined, false, false, null), Told(await ResponseParser.OfWrite(Put, Answer(412, """{"outcome":"none"}"""))));
        Assert.Equal((OperationOutcome.Declined, false, false, null), Told(await ResponseParser.OfWrite(Delete, Answer(404, """{"outcome":"none","type":"not-found"}"""))));
        foreach (var status in (int[])[429, 503, 507])
        {
            Assert.Equal((OperationOutcome.Never, false, null, null), Told(await ResponseParser.OfWrite(Put, Answer(status, """{"outcome":"none"}"""))));
        }

        Assert.Equal((OperationOutcome.Unknown, false, null, new Position(new(7), 9)), Told(await ResponseParser.OfWrite(Put, Answer(504, """{"outcome":"unknown","position":"7.9"}"""))));
        Assert.Equal((OperationOutcome.Unknown, false, null, new Position(new(7), 9)), Told(await ResponseParser.OfWrite(Put, Answer(202, position: "7.9"))));
    }

    [Fact]
    public async Task A_response_that_violates_the_API_specification_is_flagged()
    {
        Assert.NotNull((await ResponseParser.OfWrite(Put, Answer(503, """{"outcome":"committed"}"""))).Wrong);
        Assert.NotNull((await ResponseParser.OfWrite(Put, Answer(500, """{"outcome":"unknown"}"""))).Wrong);
        Assert.NotNull((await ResponseParser.OfRead(Read, Answer(200, """{"value":"a"}""", "7.9", "7.8"))).Wrong);
        Assert.NotNull((await ResponseParser.OfRead(Read, Answer(409, """{"type":"write-lost"}"""))).Wrong);
    }

    [Fact]
    public async Task A_read_response_is_parsed_into_value_position_version_and_staleness()
    {
        var read = await ResponseParser.OfRead(Read, Answer(200, """{"value":"a"}""", "7.9", "7.8", "0.042"));
        Assert.Equal(("a", new Position(new(7), 9), new Position(new(7), 8), TimeSpan.FromMilliseconds(42), null), (read.Value, read.At, read.Version, read.Staleness, read.Wrong));
        Assert.Null((await ResponseParser.OfRead(Read, Answer(200, """{"value":"a"}""", "7.9", "7.8", "unknown"))).Staleness);
    }

    private static (OperationOutcome, bool, bool?, Position?) Told(Operation write) => (write.Outcome, write.Acknowledged, write.Existed, write.At);

    private static HttpResponseMessage Answer(int status, string body = "{}", string? position = null, string? tag = null, string? staleness = null)
    {
        var answer = new HttpResponseMessage((HttpStatusCode)status)
        {
            Content = new StringContent(body, Encoding.UTF8, status < 400 ? "application/json" : "application/problem+json"),
        };
        answer.Headers.Add("Replica-Node", "n1");
        answer.Headers.ETag = tag is null ? null : new EntityTagHeaderValue($"\"{tag}\"");
        foreach (var (name, value) in new[] { ("Replica-Position", position), ("Replica-Staleness", staleness) })
        {
            if (value is not null)
            {
                answer.Headers.Add(name, value);
            }
        }

        return answer;
    }
}
