using RestReplicas.Storage.Checkpoints;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Pacing;

namespace RestReplicas.Storage.Writer;

/// <summary>The store whose work <see cref="FlowControl"/> paces. Tests replace it with a model.</summary>
internal interface IPacedStore
{
    /// <summary>Whether applying the saved entries would take long, even at full speed.</summary>
    bool HasBacklog { get; }

    /// <inheritdoc cref="SpaceMonitor.HasCopies"/>
    bool HasCopies { get; }

    /// <inheritdoc cref="SpaceMonitor.MeasureCopies"/>
    CopyOutlook? MeasureCopies();

    /// <summary>Calls <see cref="WalCheckpointer.Continue"/>, and handles its failure.</summary>
    void ContinueCheckpoint(double pace);

    void Report(IoMeasured measured);
}
