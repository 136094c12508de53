namespace RestReplicas.Benchmarks.Testbeds;

/// <summary>What three members of a cluster stand on, and the cables between them.</summary>
internal abstract class Testbed : IAsyncDisposable
{
    public const int Members = 3;

    /// <summary>For the table's note: how cables are cut here.</summary>
    public abstract string Cables { get; }

    /// <summary>The address of this process, as members reach it.</summary>
    public abstract string Here { get; }

    /// <summary>A namespace of its own for each member where the machine allows it.</summary>
    public static async Task<Testbed> Create() =>
        await Namespaces.TryCreate(Members) is { } spaces ? new NamespaceTestbed(spaces) : new Loopback();

    public abstract Uri ForClients(int member);

    public abstract Uri ForPeers(int member);

    /// <summary>The address at which the other members reach one of these listeners.</summary>
    public virtual Uri SeenByMembers(Uri listener) => listener;

    /// <summary>The words before a command that put it on a member's testbed.</summary>
    public virtual IReadOnlyList<string> Entering(int member) => [];

    /// <summary>Nothing reaches the member any more, and nothing says so.</summary>
    public abstract Task Cut(int member);

    public abstract Task Heal(int member);

    public abstract ValueTask DisposeAsync();
}
