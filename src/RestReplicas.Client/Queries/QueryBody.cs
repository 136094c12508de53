using RestReplicas.Client.Json;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client.Queries;

/// <summary>Writes a query as a body if a URL cannot have it. So each call takes both strings and translated lambdas.</summary>
internal static class QueryBody
{
    /// <summary>Whether no URL can express the request, however short it is.</summary>
    public static bool IsNeeded(Request request) => request.Method == HttpMethod.Patch || request.Query.NeedsBody;

    /// <summary>Returns the <c>POST</c> that does the same as a request with a query in its URL.</summary>
    public static Request Convert(Request request)
    {
        var reserved = ReservedParameters.Of(request);
        request = request with { Query = ValueLists.MoveToConditions(request.Query, reserved) };
        var route = request.Method.Method switch
        {
            "DELETE" => "/_delete",
            "PATCH" => "/_patch",
            _ => request.Path == request.Route ? "/_find" : "",
        };
        var time = request.Consistency.IsHistorical ? request.Consistency.ToParameter(minPosition: null) : null;
        var parameters = request.Query.Append(time).Parameters;
        var inUrl = parameters.Where(parameter => ReservedParameters.OfRequest.Contains(parameter.Name)).ToList();
        var inBody = parameters.Except(inUrl).DistinctBy(parameter => parameter.Text).ToList();
        return request with
        {
            Method = HttpMethod.Post,
            Path = request.Path + route,
            Query = new RequestQuery(inUrl),
            Consistency = time is null ? request.Consistency : ReadConsistency.Local,
            Body = Encoding.UTF8.GetBytes(JsonText.Write(json => Write(json, request, inBody, reserved))),
        };
    }

    private static void Write(Utf8JsonWriter json, Request request, List<QueryParameter> parameters, string[] reserved)
    {
        var fields = parameters.FindAll(parameter => reserved.Contains(parameter.Name));
        json.WriteStartObject();

        // Without a "where", the cursors are those of the URL, which may have become too long only for this page.
        if (IsNeeded(request))
        {
            json.WritePropertyName("where");
            json.WriteRawValue(request.Query.WriteWhere(), skipInputValidation: true);
        }

        if (QueryParameter.Join(parameters.Except(fields)) is not "" and var filters)
        {
            json.WriteString("filters", filters);
        }

        foreach (var field in fields.GroupBy(field => field.Name, field => field.Value))
        {
            WriteField(json, field.Key.TrimStart('.'), string.Join(',', field));
        }

        if (!request.Body.IsEmpty)
        {
            json.WritePropertyName("patch");
            json.WriteRawValue(request.Body.Span, skipInputValidation: true);
        }

        json.WriteEndObject();
    }

    private static void WriteField(Utf8JsonWriter json, string name, string value)
    {
        if (name is "limit" or "offset" && long.TryParse(value, CultureInfo.InvariantCulture, out var number))
        {
            json.WriteNumber(name, number);
        }
        else if (name is "all" or "preview" && bool.TryParse(value, out var truth))
        {
            json.WriteBoolean(name, truth);
        }
        else
        {
            json.WriteString(name, value);
        }
    }
}
