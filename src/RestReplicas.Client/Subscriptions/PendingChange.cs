using RestReplicas.Client.Json;

namespace RestReplicas.Client.Subscriptions;

/// <summary>A change that the handler gets next.</summary>
/// <param name="Body">The response that contains the document.</param>
/// <param name="Progress">The subscription's progress once the change is handled.</param>
internal sealed record PendingChange(DocumentChange Change, ReadOnlyMemory<byte> Body, Progress Progress, bool IsReplay = false)
{
    /// <summary>Returns the document as it is stored; null for a deletion.</summary>
    public JsonElement? ReadJson()
    {
        if (Change.Document is not { } json)
        {
            return null;
        }

        using var document = JsonDocument.Parse(json.Of(Body).ToArray(), new() { MaxDepth = int.MaxValue });
        return document.RootElement.Clone();
    }
}
