using RestReplicas.Client.Json;
using RestReplicas.Protocol;

namespace RestReplicas.Operations.Verification;

/// <summary>Parses responses, strictly by the specification of the HTTP API.</summary>
internal static class ResponseParser
{
    private const string Prefix = """{"value":""";

    public static string Document(string? value) => $$"""{{Prefix}}"{{value}}"}""";

    public static async Task<Operation> OfWrite(Operation write, HttpResponseMessage response)
    {
        var text = await response.Content.ReadAsStringAsync();
        write = write with { Node = Header(response, "Replica-Node") };
        if (write.Node is null)
        {
            return write with { Outcome = OperationOutcome.Unknown }; // The response is not from a replica.
        }

        var problem = ReadProblem(response, text);
        var at = ParsePosition(problem.Outcome is null ? Header(response, "Replica-Position") : problem.Position);
        var current = ParsePosition(problem.Current);
        return ((int)response.StatusCode, problem.Outcome) switch
        {
            (200 or 201, null) when write.Kind == OperationKind.Put && response.Headers.ETag is { } tag =>
                Done(write) with { Existed = (int)response.StatusCode == 200, At = Position.Parse(tag.Tag.Trim('"')) },
            (204, null) when write.Kind == OperationKind.Delete && at is not null => Done(write) with { Existed = true, At = at },
            (202, null) when at is not null => write with { Outcome = OperationOutcome.Unknown, Accepted = true, At = at },
            (412, "none") => write with { Outcome = OperationOutcome.Declined, Existed = current is not null, Current = current, At = at },
            (404, "none") when write.Kind == OperationKind.Delete && problem.Type == "not-found" =>
                write with { Outcome = OperationOutcome.Declined, Existed = false, At = at },
            (504, "committed") when at is not null => Done(write) with { At = at },
            (504, "unknown") => write with { Outcome = OperationOutcome.Unknown, At = at },
            (503 or 429 or 507, "none") => write with { Outcome = OperationOutcome.Never, At = at },
            _ => Wrong(write, response, text),
        };
    }

    public static async Task<Operation> OfRead(Operation read, HttpResponseMessage response)
    {
        var text = await response.Content.ReadAsStringAsync();
        read = read with { Node = Header(response, "Replica-Node") };
        if (read.Node is null)
        {
            return read with { Outcome = OperationOutcome.Never };
        }

        var problem = ReadProblem(response, text);
        var found = (int)response.StatusCode == 200;
        if (found || ((int)response.StatusCode == 404 && problem.Type == "not-found"))
        {
            if (Header(response, "Replica-Position") is not { } position
                || Header(response, "Replica-Staleness") is not { } staleness
                || (found && (response.Headers.ETag is null || Value(text) is null)))
            {
                return Wrong(read, response, text);
            }

            var isKnown = double.TryParse(staleness, CultureInfo.InvariantCulture, out var seconds);
            return read with
            {
                At = Position.Parse(position),
                Staleness = isKnown ? TimeSpan.FromSeconds(seconds) : null,
                Version = found ? Position.Parse(response.Headers.ETag!.Tag.Trim('"')) : null,
                Value = found ? Value(text) : null,
            };
        }

        return (int)response.StatusCode switch
        {
            503 or 504 => read with { Outcome = OperationOutcome.Never },
            409 when read.MinPosition is not null && problem.Type == "write-lost" =>
                read with { Outcome = OperationOutcome.Never, ToldLost = true },
            _ => Wrong(read, response, text),
        };
    }

    /// <summary>The value in a document; null if no client of this program wrote it.</summary>
    public static string? Value(string document) =>
        document.StartsWith(Prefix, StringComparison.Ordinal) && document.EndsWith('}') ? document[Prefix.Length..^1].Trim('"') : null;

    private static Operation Done(Operation write) => write with { Outcome = OperationOutcome.Done, Acknowledged = true };

    private static Operation Wrong(Operation operation, HttpResponseMessage response, string text) => operation with
    {
        Outcome = operation.Writes ? OperationOutcome.Unknown : OperationOutcome.Never,
        Wrong = $"{(int)response.StatusCode} {text}",
    };

    private static Position? ParsePosition(string? text) => text is null ? null : Position.Parse(text);

    private static Problem ReadProblem(HttpResponseMessage response, string text) =>
        response.Content.Headers.ContentType?.MediaType == "application/problem+json"
            ? JsonSerializer.Deserialize(text, WireFormat.Default.Problem)!
            : new();

    private static string? Header(HttpResponseMessage response, string name) =>
        response.Headers.TryGetValues(name, out var values) ? values.Single() : null;
}
