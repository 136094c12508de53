using System.Text.Encodings.Web;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Queries.Requests;

namespace RestReplicas.Api.Queries;

/// <summary>Writes an <see cref="AggregationBody"/> in pieces, because it may have a million groups.</summary>
/// <param name="isWhole">See <see cref="AggregationRequest.IsWhole"/>.</param>
internal sealed class AggregationHttpResult(
    AggregationRequest request, PriorityQueue<AggregationGroup, AggregationGroup> groups, bool isWhole) : IResult
{
    /// <summary>Smaller than other pieces, because the groups are sorted and formatted meanwhile.</summary>
    private const int PieceBytes = ResponsePieces.Size / 2;

    private static readonly JsonWriterOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly Total[] _totals =
    [
        .. from field in (GroupField[])[GroupField.Sum, GroupField.Min, GroupField.Max, GroupField.Avg]
           where isWhole || field != GroupField.Avg
           let paths = request.PathsOf(field).Select(path => request.NumberOf(field, path))
           select new Total(AggregationRequest.NameOf(field), [.. paths], (row, path) => row.Numbers[path].TextOf(field)),
        new Total("skipped", [.. Enumerable.Range(0, request.Numbers.Count)], Skipped),
    ];

    public string? Next { get; init; }

    public string? Hint { get; init; }

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var cancelled = httpContext.RequestAborted;
        httpContext.Response.ContentType = ContentTypes.Json;
        await using var json = new Utf8JsonWriter(httpContext.Response.Body, Readable);
        json.WriteStartObject();
        json.WriteStartArray("items");
        while (groups.TryDequeue(out var group, out _))
        {
            Write(json, group);
            if (json.BytesPending > PieceBytes)
            {
                await json.FlushAsync(cancelled);
                await RequestWork.Of(httpContext).WaitForPiece(httpContext, cancelled);
            }
        }

        json.WriteEndArray();
        json.WriteString("next", Next);
        if (Hint is not null)
        {
            json.WriteString("hint", Hint);
        }

        json.WriteEndObject();
        await json.FlushAsync(cancelled);
    }

    private static string? Skipped(AggregationGroup group, int path) =>
        group.Count - group.Numbers[path].Count is > 0 and var skipped ? skipped.ToString(CultureInfo.InvariantCulture) : null;

    private void Write(Utf8JsonWriter json, AggregationGroup group)
    {
        json.WriteStartObject();
        json.WriteStartObject("by"u8);
        for (var i = 0; i < request.Groups.Count; i++)
        {
            json.WritePropertyName(request.Groups[i].Path.Text);
            group.WriteValue(i, json);
        }

        json.WriteEndObject();
        json.WriteNumber("count"u8, group.Count);
        foreach (var total in _totals)
        {
            Write(json, group, total);
        }

        json.WriteEndObject();
    }

    /// <summary>Writes nothing if no path has a value.</summary>
    private void Write(Utf8JsonWriter json, AggregationGroup group, Total total)
    {
        var hasBegun = false;
        foreach (var path in total.Paths)
        {
            if (total.TextOf(group, path) is not { } number)
            {
                continue;
            }

            if (!hasBegun)
            {
                json.WriteStartObject(total.Name);
                hasBegun = true;
            }

            json.WritePropertyName(request.Numbers[path].Text);
            json.WriteRawValue(number, skipInputValidation: true);
        }

        if (hasBegun)
        {
            json.WriteEndObject();
        }
    }

    /// <summary>A field of each group that has a number for some paths.</summary>
    private sealed record Total(string Name, int[] Paths, Func<AggregationGroup, int, string?> TextOf);
}
