namespace RestReplicas.Tests.Storage;

/// <summary>A test with a store of its own, which goes with it.</summary>
public abstract class StoreTest : FolderTest
{
    /// <summary>An empty store of the newest level, which opens at its first use. A test that needs another one sets it before.</summary>
    private protected StoreWorld World { get => field ??= Own(new StoreWorld()); set => field = Own(value); }
}
