using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Systemd;

namespace RestReplicas.CommandLine.Tests.Systemd;

/// <summary>A test with a node's folder of revision 5, and an installed copy of it.</summary>
public abstract class DeliveryTest : FolderTest
{
    protected DeliveryTest()
    {
        var node = new NodeDescription { Address = "127.0.0.1", Voter = true };
        var description = new ClusterDescription { Nodes = new() { ["n1"] = node }, Settings = [] };
        ClusterFolderCreator.Create(Path.Combine(Folder, "shop"), description, s3Secret: null);
        File.WriteAllText(Source("revision"), "5\n");
        Directory.CreateDirectory(Installed());
        Delivery.Copy();
    }

    private protected FolderDelivery Delivery => new(new NodeFolder(Source()), new NodeFolder(Installed()));

    private protected FolderDelivery Upgrade => new(new NodeFolder(Installed() + "/"), new NodeFolder(Installed()));

    protected string Source(string file = "") => Path.Combine(Folder, "shop", "n1", file);

    protected string Installed(string file = "") => Path.Combine(Folder, "etc", file);

    protected void Set(string section, string name, string value)
    {
        var settings = JsonNode.Parse(File.ReadAllText(Source("appsettings.json")).Split('\n', 2)[1])!;
        settings[section] ??= new JsonObject();
        settings[section]![name] = value;
        Delivery.Source.WriteSettings(settings.ToJsonString());
    }
}
