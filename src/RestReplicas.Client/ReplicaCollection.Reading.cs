using RestReplicas.Client.Json;
using RestReplicas.Client.Reading;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client;

// Converts between stored documents and objects.
public sealed partial class ReplicaCollection<T>
{
    /// <param name="stored">The JSON from which the document was read.</param>
    private ReadOnlyMemory<byte> WriteUpdate(string id, T document, ReadOnlyMemory<byte> stored)
    {
        var json = Format.WriteUpdate(document, stored.Span, $"'{id}' in '{Name}'");
        try
        {
            Format.Read(json.Span);
            return json;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException) // whatever the type's constructor or converter throws
        {
            throw new InvalidOperationException(
                $"The update would make the document '{id}' in '{Name}' unreadable. Nothing was changed. {failure.Message}",
                RefusedValueException.Unwrap(failure));
        }
    }

    private Document<T> Read(ListItem item, Response answer)
    {
        var value = Read(item.Id, item.Version, position: null, item.Document.Of(answer.Body));
        return new(item.Id, value, item.Version)
        {
            ExpiresAt = item.ExpiresAt,
            UpdatedAt = item.UpdatedAt == default ? null : item.UpdatedAt,
            Until = item.Until,
            UpdatedBy = item.UpdatedBy,
            DeletedBy = item.DeletedBy,
        };
    }

    private T Read(string id, string version, string? position, ReadOnlySpan<byte> json)
    {
        try
        {
            return Format.Read(json);
        }
        catch (Exception cause) when (cause is not OutOfMemoryException) // whatever the type's constructor or converter throws
        {
            throw new UnreadableDocumentException(Name, id, version, position, cause);
        }
    }
}
