using RestReplicas.Client.Json;
using RestReplicas.Documents.Json;
using RestReplicas.Model.Filters;
using RestReplicas.Model.Values;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Export;

/// <summary>
/// The filter of <c>export --where</c>. The nodes apply it to the pages. The feed has no filters, so the changes that are made during the
/// export are tested here, by the nodes' own evaluator.
/// </summary>
internal sealed class ExportFilter
{
    /// <summary>More than the deepest filter has, so that the parser of filters explains its own limit.</summary>
    private const int MaxJsonDepth = 512;

    private readonly byte[] _json;
    private readonly Filter _filter;

    private ExportFilter(byte[] json, Filter filter)
    {
        _json = json;
        _filter = filter;
    }

    /// <summary>Whether the filter has a condition on <c>.valid</c>.</summary>
    public bool UsesSchema => _filter.Leaves.Any(leaf => leaf is Filter.FitsSchema);

    /// <exception cref="UserErrorException">The text is not a filter.</exception>
    public static ExportFilter Parse(string text)
    {
        var json = Encoding.UTF8.GetBytes(text);
        if (DocumentValidator.FindFault(json, MaxJsonDepth, anyRoot: true) is { } malformed)
        {
            throw new UserErrorException(
                $$"""--where takes a filter in JSON, quoted for the shell: --where '{"status":"open"}'. {{malformed.Detail}}""");
        }

        if (JsonFilter.Parse(json, FilterRules.OfQuery, out var error) is not { } parsed)
        {
            var place = error!.Place.Length == 0 ? "" : $" at {error.Place}";
            throw new UserErrorException($"The filter of --where is not valid{place}. {error.Detail}");
        }

        return new(json, parsed.Filter.WithCollation(Collations.Newest));
    }

    /// <summary>Returns the body of <c>_find</c> for one page.</summary>
    /// <param name="cursor">Null for the first page.</param>
    /// <param name="at">The point in time to read; null for the present.</param>
    public byte[] QueryOf(int limit, string? cursor, string? at)
    {
        var query = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(query);
        json.WriteStartObject();
        json.WritePropertyName("where");
        json.WriteRawValue(_json, skipInputValidation: true);
        json.WriteNumber("limit", limit);
        json.WriteString("cursor", cursor);
        json.WriteString("at", at);
        json.WriteEndObject();
        json.Flush();
        return query.WrittenSpan.ToArray();
    }

    /// <summary>Whether the version that a change has stored matches.</summary>
    public bool Matches(DocumentChange change, byte[] body)
    {
        _ = Protocol.Position.TryParse(change.Version, out var version);
        var document = new ListedDocument(change.Id, version, change.UpdatedAt.ToUnixTimeMilliseconds(), body)
        {
            Author = Encoding.UTF8.GetBytes(change.UpdatedBy ?? ""),
        };
        try
        {
            return FilterEvaluator.Holds([_filter], document);
        }
        catch (RefusedQueryException e)
        {
            throw new UserErrorException($"The filter of --where does not fit the document '{change.Id}'. {e.Message}");
        }
    }
}
