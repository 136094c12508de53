using RestReplicas.Api.Http.Headers;

namespace RestReplicas.Tests.ReferenceModel;

/// <summary>What makes a write that request and no other: the same again may be sent in another coding, and ask for other acks.</summary>
/// <param name="Step">That it came from.</param>
internal sealed record WriteRequest(string Method, string Path, string? Expires, string Type, string Body, string? IfMatch, bool IfAbsent, WriteStep Step)
{
    private const string Json = "application/json";

    public static WriteRequest Of(WriteStep step, IReadOnlyList<IntendedChange> changes)
    {
        if (step.IsBatch)
        {
            return new("POST", "/v1/_batch", null, Json, $"{{\"operations\":[{string.Join(',', changes.Select(Operation))}]}}", null, false, step);
        }

        var only = changes[0];
        var collection = $"/v1/{only.At.Collection}";
        var (method, type, body) = only.Kind switch
        {
            Kind.Put => ("PUT", Json, SmallDocument.Of(only.Value).Text),
            Kind.Post => ("POST", Json, SmallDocument.Of(only.Value).Text),
            Kind.Delete => ("DELETE", "", ""),
            var patch => ("PATCH", TypeOf(patch), SmallDocument.PatchText(patch, only.Value)),
        };
        var tag = only.IfMatch is null or "*" ? only.IfMatch : step.Parts[0].Guard == Guard.Compressed ? $"\"{only.IfMatch}-gzip\"" : $"\"{only.IfMatch}\"";
        return new(method, only.Kind == Kind.Post ? collection : $"{collection}/{only.At.Id}", only.Expires, type, body, tag, only.IfAbsent, step);
    }

    public static string TypeOf(Kind patch) => patch == Kind.Merge ? "application/merge-patch+json" : "application/json-patch+json";

    public bool IsSameAs(WriteRequest other) => this with { Step = other.Step } == other;

    public string Url(Acknowledged acks)
    {
        var query = string.Join('&', new[] { Expires is null ? null : $"expires={Expires}", acks == Acknowledged.Unstated ? null : $"acks={acks.ToString().ToLowerInvariant()}" }.Where(part => part is not null));
        return query.Length == 0 ? Path : $"{Path}?{query}";
    }

    /// <summary>What of it cannot be: parameters and headers, of which the answer names one.</summary>
    public IReadOnlyList<string> Illegal(Acknowledged acks, string? key)
    {
        var illegal = new List<string>();
        var patches = Step.Parts.Any(part => part.Kind is Kind.Merge or Kind.Operations);
        if (acks == Acknowledged.Leader && (key is not null || patches || Step.Parts.Any(part => part.Guard != Guard.None)))
        {
            illegal.Add("acks"); // answered before anybody knows what comes of it
        }

        if (!Step.IsBatch && (Step.Parts[0].Kind == Kind.Post || (patches && IfAbsent)))
        {
            illegal.AddRange(IfAbsent ? ["If-None-Match"] : IfMatch is not null ? ["If-Match"] : Array.Empty<string>());
        }

        return illegal;
    }

    public HttpContent? Pack(BodyCompression packing)
    {
        if (Method == "DELETE")
        {
            return null;
        }

        var coding = (ContentEncoding)packing;
        var content = new ByteArrayContent(ContentEncodings.Encode(coding, Encoding.UTF8.GetBytes(Body)).ToArray());
        content.Headers.ContentType = new(Type);
        if (packing != BodyCompression.None)
        {
            content.Headers.ContentEncoding.Add(ContentEncodings.NameOf(coding));
        }

        return content;
    }

    public IEnumerable<(string Name, string Value)> Headers(string? key, PreferReturn wanted)
    {
        (string, string?)[] all =
        [
            ("If-Match", IfMatch), ("If-None-Match", IfAbsent ? "*" : null), ("Idempotency-Key", key),
            ("Prefer", wanted == PreferReturn.Unstated ? null : $"return={wanted.ToString().ToLowerInvariant()}"),
        ];
        return from header in all where header.Item2 is not null select (header.Item1, header.Item2);
    }

    private static string Operation(IntendedChange change)
    {
        var isPatch = change.Kind is Kind.Merge or Kind.Operations;
        (string Name, string? Raw)[] members =
        [
            ("op", isPatch ? "\"patch\"" : $"\"{change.Kind.ToString().ToLowerInvariant()}\""), ("collection", $"\"{change.At.Collection}\""), ("id", change.Kind == Kind.Post ? null : $"\"{change.At.Id}\""),
            ("document", change.Kind is Kind.Put or Kind.Post ? SmallDocument.Of(change.Value).Text : null), ("patch", isPatch ? SmallDocument.PatchText(change.Kind, change.Value) : null),
            ("ifNoneMatch", change.IfAbsent ? "\"*\"" : null), ("ifMatch", change.IfMatch is { } version ? $"\"{version}\"" : null), ("expires", change.Expires is { } time ? $"\"{time}\"" : null),
        ];
        return $"{{{string.Join(',', members.Where(member => member.Raw is not null).Select(member => $"\"{member.Name}\":{member.Raw}"))}}}";
    }
}
