namespace RestReplicas.Backups.Encryption;

/// <summary>
/// The cause of an <see cref="InvalidDataException"/> if a file was encrypted with another key: see
/// <see cref="BackupEncryption.IsWrongKey"/>. Damage in a file's first bytes cannot be told from a wrong key.
/// </summary>
internal sealed class WrongKeyException() : Exception("It was encrypted with another key.");
