using RestReplicas.Storage.History;

namespace RestReplicas.Storage.Reader;

// The history, as the change feed reads it.
public sealed partial class DocumentReader
{
    /// <summary>Calls a function that looks up previous versions, all in a single state.</summary>
    internal T ReadPreviousVersions<T>(Func<PreviousVersions, T> read) => Read((reader, state) =>
    {
        var view = new HistoryView(State: null, HiddenIn(state).Now, HidesExpired: true);
        using var versions = new PreviousVersions(reader.Connection, state.Format, view) { Damaged = VersionDamaged };
        return read(versions);
    });
}
