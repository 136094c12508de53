using RestReplicas.Operations.Systemd;

namespace RestReplicas.CommandLine.Tests.Systemd;

public sealed class RevisionCheckTests : DeliveryTest
{
    private static readonly RevisionCheck Accepted = new();

    [Fact]
    public void A_lower_revision_is_refused()
    {
        File.WriteAllText(Installed("revision"), "10\n");

        Assert.Contains("it has revision 5, and the node has 10", RevisionCheck.Of(Delivery).Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void Other_content_needs_a_higher_revision()
    {
        Set("Documents", "MaxBytes", "2097152");
        File.WriteAllText(Source("redis.pem"), "");
        Assert.Contains("differ in redis.pem, appsettings.json.", RevisionCheck.Of(Delivery).Refusal, StringComparison.Ordinal);

        File.WriteAllText(Source("revision"), "6\n");
        Assert.Equal(Accepted, RevisionCheck.Of(Delivery));
    }

    [Fact]
    public void Revocations_and_files_of_the_machine_are_not_other_content()
    {
        File.WriteAllText(Installed("environment"), "");
        File.WriteAllText(Installed("keys.json.revoked"), new string('a', 64));
        File.WriteAllText(Source("keys.json.revoked"), new string('b', 64));

        Assert.Equal(Accepted, RevisionCheck.Of(Delivery));
    }

    [Fact]
    public void A_folder_without_a_revision_gets_a_warning_and_does_not_block_the_next_delivery()
    {
        File.Delete(Source("revision"));
        Assert.True(RevisionCheck.Of(Delivery) is { Refusal: null, Warning: not null });
        Delivery.Copy();
        Assert.Equal(Accepted, RevisionCheck.Of(Upgrade));

        Set("Documents", "MaxBytes", "2097152");
        File.WriteAllText(Source("revision"), "5\n");
        Assert.Equal(Accepted, RevisionCheck.Of(Delivery));
    }

    [Fact]
    public void An_interrupted_delivery_can_be_repeated_after_any_file()
    {
        Set("Documents", "MaxBytes", "2097152");
        File.WriteAllText(Source("revision"), "6\n");

        Delivery.Copy(_ => Assert.Equal(Accepted, RevisionCheck.Of(Delivery)));

        Assert.Equal(6, Delivery.Installed.Revision);
    }
}
