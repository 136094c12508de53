namespace RestReplicas.Storage.Files;

/// <summary>A file did not reach the disk. It may still look whole, because reads come from the page cache.</summary>
/// <param name="error">The system's error code, which becomes the HResult, as in .NET's own exceptions.</param>
internal sealed class FileWriteException(string message, int error) : IOException(message, error);

/// <summary>A file is whole and has its name, but its directory could not be synced.</summary>
internal sealed class UnsyncedNameException(string path, Exception cause)
    : IOException($"'{path}' is complete, but a power failure may still lose it: {cause.Message}", cause.HResult);
