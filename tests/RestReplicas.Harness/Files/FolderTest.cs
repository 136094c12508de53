namespace RestReplicas.Harness.Files;

/// <summary>A test with a folder of its own, which goes with it.</summary>
public abstract class FolderTest : IAsyncDisposable
{
    private readonly Stack<object> _owned = [];

    protected string Folder { get; } = TemporaryFolders.CreateFolder().FullName;

    public virtual async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        foreach (var owned in _owned)
        {
            await ((owned as IAsyncDisposable)?.DisposeAsync() ?? default);
            (owned as IDisposable)?.Dispose();
        }

        TemporaryFolders.Delete(Folder);
    }

    /// <summary>It is disposed after the test and before the folder goes, the last one first.</summary>
    protected T Own<T>(T disposable)
        where T : class
    {
        _owned.Push(disposable);
        return disposable;
    }
}
