using RestReplicas.Client.Json;
using RestReplicas.Client.Reading;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client;

// Converts between stored documents and objects, and reports the values that do not come back.
public sealed partial class ReplicaCollection<T>
{
    /// <summary>Only warns if the store could not read the JSON, because programs also write types that they never read.</summary>
    internal ReadOnlyMemory<byte> Write(string id, T document)
    {
        var json = Format.Write(document);
        if (!_store.TypeLog.HasWarnedOfWrite(typeof(T)) && Format.FindReadFailure(json.Span, _store.Options) is { } failure)
        {
            _store.TypeLog.WarnOfWrite(typeof(T), Name, id, failure);
        }

        return json;
    }

    /// <param name="unknown">The stored members that the type does not have.</param>
    private ReadOnlyMemory<byte> WriteUpdate(string id, T document, List<JsonProperty> unknown)
    {
        var json = Format.Write(document, unknown);
        return Format.FindReadFailure(json.Span, _store.Options) is { } failure
            ? throw new InvalidOperationException(
                $"The update would make the document '{id}' in '{Name}' unreadable. Nothing was changed. {failure.Message}",
                RefusedValueException.Unwrap(failure))
            : json;
    }

    private Document<T> Read(ListItem item, Response answer, List<JsonProperty>? unknown = null)
    {
        var json = item.Document.Of(answer.Body);
        var (value, changes) = ReadAndCompare(item.Id, item.Version, position: null, json);
        if (unknown is not null)
        {
            RefuseToErase(item.Id, changes);
            unknown.Clear();
            unknown.AddRange(Format.FindUnknown(value, json));
        }

        return new(item.Id, value, item.Version)
        {
            ExpiresAt = item.ExpiresAt,
            UpdatedAt = item.UpdatedAt == default ? null : item.UpdatedAt,
            Until = item.Until,
            UpdatedBy = item.UpdatedBy,
            DeletedBy = item.DeletedBy,
        };
    }

    private T Read(string id, string version, string? position, ReadOnlySpan<byte> json) =>
        ReadAndCompare(id, version, position, json).Value;

    private (T Value, IReadOnlyList<ChangedValue> Changes) ReadAndCompare(
        string id, string version, string? position, ReadOnlySpan<byte> json)
    {
        try
        {
            var read = Format.Read(json, _store.Options);
            foreach (var change in read.Changes)
            {
                Report(id, change);
            }

            return read;
        }
        catch (Exception cause) when (cause is not OutOfMemoryException) // whatever the type's constructor or converter throws
        {
            throw new UnreadableDocumentException(Name, id, version, position, cause);
        }
    }

    private void Report(string id, ChangedValue change)
    {
        var preserves = _store.Options.PreserveStoredValues;
        if (preserves || (change.IsDropped && _store.Options.ThrowOnDroppedValues))
        {
            throw change.ToException(preserves);
        }

        _store.TypeLog.WarnOfChanged(Name, id, change);
    }

    private void RefuseToErase(string id, IReadOnlyList<ChangedValue> changes)
    {
        if (changes.FirstOrDefault(change => change.IsDropped) is { } dropped)
        {
            throw new InvalidOperationException(
                $"The update would erase '{dropped.Path}' of the document '{id}' in '{Name}'. Nothing was changed. "
                + dropped.Advise(preserves: false));
        }
    }
}
