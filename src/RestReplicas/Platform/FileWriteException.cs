namespace RestReplicas.Platform;

/// <summary>A file did not reach the disk. It may still look whole, because reads come from the page cache.</summary>
/// <param name="error">The system's error code, which becomes the HResult, as in .NET's own exceptions.</param>
internal sealed class FileWriteException(string message, int error) : IOException(message, error);
