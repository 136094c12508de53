using RestReplicas.Client.Json;
using RestReplicas.Client.Reading;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client;

// Converts stored documents to objects, and reports the values that did not come back.
public sealed partial class ReplicaCollection<T>
{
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
            var verb = change.IsDropped ? "drops" : "changes";
            throw new InvalidOperationException($"Reading {verb} '{change.Path}'. {change.Advise(preserves)}", change.Failure);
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
