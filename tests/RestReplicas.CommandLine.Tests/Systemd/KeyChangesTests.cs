using RestReplicas.Operations.Common;
using RestReplicas.Operations.Systemd;

namespace RestReplicas.CommandLine.Tests.Systemd;

public sealed class KeyChangesTests : DeliveryTest
{
    private KeyChanges Changes => new(Delivery, dataDirectory: Folder);

    [Fact]
    public void Keys_are_compared_by_their_hashes()
    {
        Assert.Empty(Changes.Describe());

        WriteKeys(Installed(), new { gone = Key('a'), rotated = Key('b'), finished = Key('c', previous: 'd'), wider = Key('e') });
        WriteKeys(Source(), new { rotated = Key('f', previous: 'b'), finished = Key('C'), wider = Key('e', scopes: "read,write") });

        string[] expected =
        [
            "API keys that the folder adds: rotated.",
            "API keys that the folder removes: finished (previous key), gone.",
            "API keys whose scopes or collections the folder changes: wider.",
        ];
        Assert.Equal(expected, Changes.Describe());
    }

    [Fact]
    public void An_installation_removes_a_key_only_if_it_is_revoked_or_the_folder_replaces_all()
    {
        WriteKeys(Installed(), new { stays = Key('a'), billing = Key('b') });
        WriteKeys(Source(), new { stays = Key('a') });

        var refusal = Assert.Throws<UserErrorException>(() => InstallChecks.CheckLostKeys(Changes, replaces: false));
        Assert.True(refusal.Message.ContainsAll("lacks them: billing.", "--replace"), refusal.Message);
        InstallChecks.CheckLostKeys(Changes, replaces: true);

        File.WriteAllText(Source("keys.json.revoked"), Hash('b'));
        InstallChecks.CheckLostKeys(Changes, replaces: false);
    }

    [Theory]
    [InlineData("etc/keys.json.revoked")]
    [InlineData("shop/n1/keys.json.revoked")]
    [InlineData("revoked-keys")]
    public void A_revoked_key_is_not_announced_as_added(string record)
    {
        WriteKeys(Installed(), new { stays = Key('a') });
        WriteKeys(Source(), new { stays = Key('a'), leaver = Key('b') });
        File.WriteAllText(Path.Combine(Folder, record), Hash('b'));

        Assert.Equal(["API keys in the folder that stay revoked: leaver."], Changes.Describe());
    }

    [Theory]
    [InlineData("keys.json")]
    [InlineData("appsettings.json")]
    public void A_damaged_installed_file_does_not_prevent_its_replacement(string file)
    {
        File.WriteAllText(Installed(file), "{");

        Assert.Equal(["API keys in the folder: admin, monitor."], Changes.Describe());
    }

    [Fact]
    public void A_delivery_loses_no_revocation()
    {
        File.WriteAllText(Installed("keys.json.revoked"), $"{Hash('a')}\n{Hash('b')} # leaver");
        File.WriteAllLines(Source("keys.json.revoked"), [Hash('b'), "=======", Hash('c')]);
        Delivery.Copy();
        File.Delete(Source("keys.json.revoked"));
        Delivery.Copy();
        Upgrade.Copy();

        Assert.Equal([Hash('a'), $"{Hash('b')} # leaver", Hash('c')], File.ReadAllLines(Installed("keys.json.revoked")));
    }

    [Fact]
    public void A_revoked_key_for_monitoring_is_found()
    {
        Assert.False(Changes.HasRevokedMonitorKey(Delivery.Source));

        var keys = JsonNode.Parse(File.ReadAllText(Source("keys.json")))!;
        File.WriteAllText(Installed("keys.json.revoked"), (string?)keys["monitor"]!["Hash"]);

        Assert.True(Changes.HasRevokedMonitorKey(Delivery.Source));
    }

    private static string Hash(char digit) => new(digit, 64);

    private static JsonObject Key(char hash, char? previous = null, string scopes = "read") =>
        new() { ["Hash"] = Hash(hash), ["PreviousHash"] = previous is { } digit ? Hash(digit) : "", ["Scopes"] = scopes };

    private static void WriteKeys(string folder, object keys) =>
        File.WriteAllText(Path.Combine(folder, "keys.json"), JsonSerializer.Serialize(keys));
}
