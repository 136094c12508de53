using RestReplicas.Replication.Addresses;
using RestReplicas.Tests.Replication.Peers;

namespace RestReplicas.Tests.Replication.Addresses;

public sealed class AddressFileTests : FolderTest
{
    private static readonly NodeOptions Node = new() { Name = "n2", PublicUrl = "http://n2:1", PeerUrl = "http://n2:2" };
    private static readonly ClusterOptions Cluster = new() { Voters = { ["n1"] = "http://n1:2" } };
    private static readonly PeerAddress[] Addresses = [new(new NodeName("n3"), "http://[fd00::3]:2")];

    public AddressFileTests() => new AddressFile(Folder, Node, Cluster).Update(Messages.Cluster, Messages.Disk, Addresses);

    [Fact]
    public void Only_the_same_cluster_disk_names_and_addresses_read_the_file()
    {
        Assert.Equal(Addresses, Read(Node with { DataDirectory = "moved" }, Cluster with { Secret = "another secret" }));

        Assert.Empty(new AddressFile(Folder, Node, Cluster).Read(new ClusterId(Guid.Empty), Messages.Disk));
        Assert.Empty(new AddressFile(Folder, Node, Cluster).Read(Messages.Cluster, Views.Disk));
        Assert.Empty(Read(Node with { Name = "n4" }, Cluster));
        Assert.Empty(Read(Node with { PeerUrl = "http://copy:2" }, Cluster));
        Assert.Empty(Read(Node with { PeerListen = "http://copy:2" }, Cluster));
        Assert.Empty(Read(Node with { PublicUrl = "http://copy:1" }, Cluster));
        Assert.Empty(Read(Node with { PublicListen = "http://copy:1" }, Cluster));
        Assert.Empty(Read(Node, Cluster with { Name = "copy" }));
        Assert.Empty(Read(Node, new ClusterOptions { Voters = { ["n1"] = "http://copy:2" } }));
    }

    [Fact]
    public void A_file_with_any_changed_byte_or_without_its_end_is_ignored_and_written_again()
    {
        var path = Path.Combine(Folder, AddressFile.Name);
        var intact = File.ReadAllBytes(path);
        for (var i = 0; i < intact.Length; i++)
        {
            File.WriteAllBytes(path, intact[..i]);
            Assert.Empty(Read(Node, Cluster));
            File.WriteAllBytes(path, [.. intact[..i], (byte)(intact[i] ^ 1), .. intact[(i + 1)..]]);
            Assert.Empty(Read(Node, Cluster));
        }

        new AddressFile(Folder, Node, Cluster).Update(Messages.Cluster, Messages.Disk, Addresses);
        Assert.Equal(Addresses, Read(Node, Cluster));
    }

    [Fact]
    public void A_start_with_mistyped_settings_that_reaches_nobody_keeps_the_file()
    {
        new AddressFile(Folder, Node with { PeerUrl = "http://typo:2" }, Cluster).Update(Messages.Cluster, Messages.Disk, []);

        Assert.Equal(Addresses, Read(Node, Cluster));
    }

    private IReadOnlyList<PeerAddress> Read(NodeOptions node, ClusterOptions cluster) =>
        new AddressFile(Folder, node, cluster).Read(Messages.Cluster, Messages.Disk);
}
