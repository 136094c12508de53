namespace RestReplicas.Client.Sending;

/// <summary>
/// Creates names, and checks that a name in a URL cannot lead to another route. The cluster checks its stricter rules itself.
/// </summary>
internal static class Names
{
    private static readonly string _store = Guid.NewGuid().ToString("N")[..16];
    private static long _count;

    /// <exception cref="ArgumentException">The name is empty, or reserved.</exception>
    public static string Check(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (name is "." or ".." || (name[0] == '_' && !name.AsSpan(1).ContainsAnyExceptInRange('a', 'z')))
        {
            throw new ArgumentException(
                $"'{name}' cannot name a document or a collection: '.', '..', and '_' followed only by lower-case letters are reserved.",
                nameof(name));
        }

        return Uri.EscapeDataString(name);
    }

    /// <summary>Returns a unique name. It begins with the time, because ids that are close to each other are found faster.</summary>
    public static string Create()
    {
        var time = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var number = Interlocked.Increment(ref _count);
        return string.Create(CultureInfo.InvariantCulture, $"{time:x11}{number:x8}{_store}");
    }
}
