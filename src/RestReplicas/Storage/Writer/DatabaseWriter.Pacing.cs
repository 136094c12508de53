using RestReplicas.Storage.Pacing;

namespace RestReplicas.Storage.Writer;

public sealed partial class DatabaseWriter : IPacedStore
{
    bool IPacedStore.HasBacklog => _log.HasBacklog(_state.LastIndex);

    bool IPacedStore.HasCopies => _disk.HasCopies;

    CopyOutlook? IPacedStore.MeasureCopies() => _disk.MeasureCopies();

    void IPacedStore.ContinueCheckpoint(double pace) => Connection.Checkpoint(pace);

    void IPacedStore.Report(IoMeasured measured) => _callbacks.Report(measured);
}
