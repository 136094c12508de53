using RestReplicas.Configuration.Loading;

namespace RestReplicas.Tests.Harness;

/// <summary>One node that is a cluster of its own, for all tests of a class: each uses collections of its own.</summary>
public class WebNodeFixture : IAsyncLifetime
{
    private readonly DirectoryInfo _directory = TemporaryFolders.CreateFolder();

    internal WebNode Node { get; private set; } = null!;

    protected virtual (string Key, string Value)[] Settings => [];

    public async ValueTask InitializeAsync() => Node = await WebNode.StartAlone(_directory.FullName, Settings);

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await Node.DisposeAsync();
        TemporaryFolders.Delete(_directory.FullName);
    }
}
