namespace RestReplicas.Operations.Common;

/// <summary>An error that the user can correct. Only its message is shown.</summary>
internal sealed class UserErrorException(string message) : Exception(message);
