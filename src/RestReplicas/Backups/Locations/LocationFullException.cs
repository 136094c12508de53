namespace RestReplicas.Backups.Locations;

/// <summary>The storage of backups has no space for a file, or its quota is used up. Removing older files may help.</summary>
internal sealed class LocationFullException(string message, Exception? cause = null) : IOException(message, cause);
