namespace RestReplicas.Client.Sending;

/// <summary>The header that names the user for whom a program writes.</summary>
internal static class ActorHeader
{
    public const string Name = "Replica-Actor";

    private const int MaxBytes = 128;

    /// <summary>Returns why the cluster would refuse the name, or null.</summary>
    public static string? FindError(string? actor)
    {
        var isValid = actor is null || (Encoding.UTF8.GetByteCount(actor) <= MaxBytes && !actor.Any(char.IsControl));
        return isValid ? null : $"An actor is the name of a user: at most {MaxBytes} bytes of UTF-8, without control characters.";
    }
}
