namespace RestReplicas.Benchmarks.Testbeds;

/// <summary>Each member in a network namespace of its own: its cable is a pair of interfaces, and is really cut.</summary>
internal sealed class NamespaceTestbed(Namespaces spaces) : Testbed
{
    public override string Cables => "each member in a network namespace of its own; a cut cable is its interface taken down at the bridge";

    public override string Here => spaces.HostAddress;

    public override Uri ForClients(int member) => At(member, Namespaces.PublicPort);

    public override Uri ForPeers(int member) => At(member, Namespaces.PeerPort);

    public override IReadOnlyList<string> Entering(int member) => spaces.CommandPrefix(member);

    public override Task Cut(int member) => spaces.Disconnect(member);

    public override Task Heal(int member) => spaces.Reconnect(member);

    public override ValueTask DisposeAsync() => spaces.DisposeAsync();

    private Uri At(int member, int port) => new($"http://{spaces.Address(member)}:{port}");
}
