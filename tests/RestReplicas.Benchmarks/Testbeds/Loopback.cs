namespace RestReplicas.Benchmarks.Testbeds;

/// <summary>All members on 127.0.0.1, for machines without namespaces; no cable can be cut.</summary>
internal class Loopback : Testbed
{
    private readonly int[] _ports = Ports.Free(2 * Members);

    public override string Cables => "all members on the loopback interface";

    public override string Here => "127.0.0.1";

    public override Uri ForClients(int member) => Url(_ports[member]);

    public override Uri ForPeers(int member) => Url(_ports[Members + member]);

    public override Task Cut(int member) => throw new Refusal("Cables are interfaces of network namespaces, for which this needs root and iproute2; --only names other faults.");

    public override Task Heal(int member) => throw new NotSupportedException();

    public override ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return default;
    }

    private static Uri Url(int port) => new(string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{port}"));
}
