using RestReplicas.Operations.Systemd;

namespace RestReplicas.CommandLine.Tests.Systemd;

public sealed class LineEndTests : DeliveryTest
{
    [Fact]
    public void An_installed_folder_with_other_line_ends_is_not_changed()
    {
        foreach (var file in Directory.GetFiles(Installed()))
        {
            File.WriteAllText(file, File.ReadAllText(file).ReplaceLineEndings("\r\n"));
        }

        Assert.Empty(Delivery.FindChangedFiles());
        Assert.True(Delivery.SharesSecret());
        Assert.Null(RevisionCheck.Of(Delivery).Refusal);
        Assert.False(Delivery.Installed.HasEditedSettings);
    }

    [Theory]
    [InlineData(0x00)]
    [InlineData(0x82)]
    public void A_binary_file_is_compared_byte_for_byte(byte first)
    {
        File.WriteAllBytes(Source("own.pfx"), [first, (byte)'\r', (byte)'\n']);
        File.WriteAllBytes(Installed("own.pfx"), [first, (byte)'\n']);

        Assert.Equal(["own.pfx"], Delivery.FindChangedFiles());
    }
}
