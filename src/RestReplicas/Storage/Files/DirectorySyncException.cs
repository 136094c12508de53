namespace RestReplicas.Storage.Files;

/// <summary>A file is whole and has its name, but its directory could not be synced.</summary>
internal sealed class DirectorySyncException(string path, Exception cause)
    : IOException($"'{path}' is complete, but a power failure may still lose it: {cause.Message}", cause.HResult);
