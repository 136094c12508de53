using RestReplicas.Client.Json;

namespace RestReplicas.Client;

// Reports the stored values that the serializer does not read.
public sealed partial class ReplicaCollection<T>
{
    private void ReportDroppedValues(string id, ReadOnlySpan<byte> json, T value)
    {
        foreach (var dropped in FindDroppedValues(json, value))
        {
            if (_store.ThrowsOnDroppedValues)
            {
                throw new InvalidOperationException($"Reading drops '{dropped.Path}'. {dropped.Advice}");
            }

            _store.TypeLog.WarnOfDropped(Name, id, dropped);
        }
    }

    private void RefuseToErase(string id, ReadOnlySpan<byte> json, T value)
    {
        if (FindDroppedValues(json, value).FirstOrDefault() is { } dropped)
        {
            throw new InvalidOperationException(
                $"The update would erase '{dropped.Path}' of the document '{id}' in '{Name}'. Nothing was changed. {dropped.Advice}");
        }
    }

    private IEnumerable<DroppedValue> FindDroppedValues(ReadOnlySpan<byte> json, T value) =>
        Format.FindDropped(json, value).Where(dropped => !_store.Discards(dropped));
}
