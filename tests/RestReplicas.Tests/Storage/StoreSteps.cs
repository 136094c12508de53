namespace RestReplicas.Tests.Storage;

internal static class StoreSteps
{
    public static async Task SaveAndApply(this StoreWorld world, params Entry[] entries)
    {
        await world.Save(entries);
        await world.ApplyThrough(entries[^1].Index);
    }

    /// <summary>Saves an entry, and waits until the store reports either that or a failure.</summary>
    public static Task TrySave(this StoreWorld world, Entry entry)
    {
        var ticket = world.Enqueue(null, null, entry);
        return Eventually.Holds(() => world.Failure is not null || world.Saved.Contains(ticket));
    }
}
