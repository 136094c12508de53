using Org.BouncyCastle.Bcpg;
using Org.BouncyCastle.Bcpg.OpenPgp;
using Org.BouncyCastle.Security;
using RestReplicas.Backups.Encryption;

namespace RestReplicas.Tests.Backups.Encryption;

public sealed class BackupEncryptionTests : FolderTest
{
    private const string Key = "correct horse battery staple";

    private readonly byte[] _content = RandomNumberGenerator.GetBytes(300_000);

    /// <summary>A file from Windows is another one to gpg, and the same to nodes.</summary>
    [Theory, Tier(Tier.Full)]
    [InlineData(Key + "\nanother line\n", true)]
    [InlineData(Key, true)]
    [InlineData(Key + "\r\n", false)]
    [InlineData("\ufeff" + Key + "\n", false)]
    public async Task Gpg_decrypts_a_backup_with_the_same_key_file_unless_the_file_has_CRLF_or_a_BOM(string file, bool isSame)
    {
        var (encrypted, key) = (Path.Combine(Folder, "backup.db.gpg"), Path.Combine(Folder, "key"));
        await File.WriteAllBytesAsync(encrypted, Encrypted(), Cancelled);
        await File.WriteAllTextAsync(key, file, Cancelled);
        Assert.Equal((Key, isSame), (SecretFile.Read("Backups:KeyFile", key), SecretFile.IsSameForGpg(key)));

        using var gpg = Process.Start(Needs.Program("gpg"), ["--homedir", Folder, "--no-autostart", "--quiet", "--batch", "--pinentry-mode", "loopback", "--passphrase-file", key, "--output", Path.Combine(Folder, "backup.db"), "--decrypt", encrypted]);
        await gpg.WaitForExitAsync(Cancelled);

        Assert.Equal(isSame, gpg.ExitCode == 0);
        Assert.Equal(isSame ? _content : null, isSame ? await File.ReadAllBytesAsync(Path.Combine(Folder, "backup.db"), Cancelled) : null);
    }

    [Fact, Tier(Tier.Full)]
    public void Encryption_round_trips_and_a_wrong_key_damage_and_truncation_give_different_errors()
    {
        var encrypted = Encrypted();
        Assert.Equal(_content, Decrypted(encrypted, Key));

        Assert.Contains("another key", Refusal(encrypted, "wrong horse battery staple"), StringComparison.Ordinal);
        Assert.Contains("end is missing", Refusal(encrypted[..^1], Key), StringComparison.Ordinal);
        Assert.Contains("end is missing", Refusal(encrypted[..100_000], Key), StringComparison.Ordinal);
        foreach (var at in (int[])[200, 100_000, encrypted.Length - 1])
        {
            var damaged = encrypted.ToArray();
            damaged[at] ^= 1;
            Assert.Contains("damaged", Refusal(damaged, Key), StringComparison.Ordinal);
        }

        Assert.Contains("passphrase", Refusal([0xA3, 1, 2, 3, 4], Key), StringComparison.Ordinal);
    }

    [Theory, Tier(Tier.Full)]
    [InlineData("--compress-algo=none")]
    [InlineData("--compress-algo=zip")]
    [InlineData("--compress-algo=zlib")]
    [InlineData("--compress-algo=bzip2")]
    [InlineData("--armor")]
    public void A_file_from_gpg_is_decrypted_and_a_wrong_key_damage_and_truncation_give_different_errors(string option)
    {
        var encrypted = FromGpg(_content, option);
        var damaged = encrypted.ToArray();
        damaged[200] = (byte)(damaged[200] == 'A' ? 'B' : 'A');

        Assert.True(BackupEncryption.IsEncrypted(Path.Combine(Folder, "from-gpg")));
        Assert.Equal(_content, Decrypted(encrypted, Key));
        Assert.True(IsWrongKey(encrypted, "wrong horse battery staple"));
        Assert.Equal("Its end is missing.", Refusal(encrypted[..100_000], Key));
        Assert.Equal("It is damaged.", Refusal(damaged, Key));
        Assert.False(IsWrongKey(damaged, Key));
    }

    [Fact, Tier(Tier.Full)]
    public void A_file_with_an_excessive_compression_ratio_is_refused()
    {
        var encrypted = FromGpg(new byte[17 << 20], "--compress-algo=bzip2");

        Assert.Contains("1100 times", Refusal(encrypted, Key), StringComparison.Ordinal);
    }

    /// <summary>The first packets of messages with LibrePGP's OCB, with the AEAD of RFC 9580, with Argon2, and for a public key.</summary>
    [Theory]
    [InlineData("8c4d0509020302", "AEAD")]
    [InlineData("c340061e0702", "AEAD")]
    [InlineData("c316040704", "Argon2")]
    [InlineData("84120301020304050607080100200102030405d24001", "public key")]
    public void An_unsupported_OpenPGP_format_is_refused_with_its_name_and_a_gpg_command(string head, string format)
    {
        byte[] file = [.. Convert.FromHexString(head), .. _content];

        Assert.Matches($"{format}.*gpg --decrypt", Refusal(file, Key));
        Assert.False(IsWrongKey(file, Key));
    }

    /// <summary>Such a key yields the two bytes that are checked first, then arbitrary bytes, and a wrong checksum.</summary>
    [Fact, Tier(Tier.Full)]
    public void A_wrong_key_that_passes_the_OpenPGP_quick_check_is_still_reported_as_a_wrong_key()
    {
        for (var first = 0; first < 256; first++)
        {
            var file = WithPackets([(byte)first, .. Enumerable.Repeat((byte)0x9a, 100)]);
            file[^1] ^= 1;
            Assert.True(IsWrongKey(file, Key), $"{first}: {Refusal(file, Key)}");
        }
    }

    [Fact]
    public void Unexpected_OpenPGP_packets_under_the_right_key_are_not_reported_as_a_wrong_key() =>
        Assert.StartsWith("The key is right", Refusal(WithPackets([0x90, 13, 3, 0, 8, 1, .. new byte[9]]), Key), StringComparison.Ordinal);

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    [InlineData(600)]
    [InlineData(100_000)]
    public void A_read_error_during_decryption_propagates_as_the_original_IOException(int after)
    {
        using var source = new FailingAtEnd(Encrypted()[..after]);

        var error = Assert.Throws<IOException>(() => BackupEncryption.Decrypt(source, Key, Stream.Null, Cancelled));

        Assert.Equal("broke off", error.Message);
    }

    private byte[] FromGpg(byte[] content, string option)
    {
        var plain = Path.Combine(Folder, "plain");
        var encrypted = Path.Combine(Folder, "from-gpg");
        File.WriteAllBytes(plain, content);
        string[] common = ["--homedir", Folder, "--no-autostart", "--quiet", "--batch", "--pinentry-mode", "loopback"];
        Utility.Run("gpg", [.. common, "--passphrase", Key, "--s2k-count", "65536", "--output", encrypted, option, "--symmetric", plain]);
        return File.ReadAllBytes(encrypted);
    }

    /// <summary>Encrypts bytes in the location of the packet that has the content.</summary>
    private static byte[] WithPackets(byte[] packets)
    {
        var message = new PgpEncryptedDataGenerator(SymmetricKeyAlgorithmTag.Aes256, withIntegrityPacket: true, new SecureRandom());
        message.AddMethodUtf8(Key.ToCharArray(), HashAlgorithmTag.Sha256);
        using var target = new MemoryStream();
        using (var encrypted = message.Open(target, packets.Length))
        {
            encrypted.Write(packets);
        }

        return target.ToArray();
    }

    private static bool IsWrongKey(byte[] encrypted, string key) =>
        BackupEncryption.IsWrongKey(Assert.Throws<InvalidDataException>(() => Decrypted(encrypted, key)));

    private byte[] Encrypted()
    {
        using var target = new MemoryStream();
        BackupEncryption.Encrypt(new MemoryStream(_content), Key, target, Cancelled);
        return target.ToArray();
    }

    private static byte[] Decrypted(byte[] encrypted, string key)
    {
        using var target = new MemoryStream();
        BackupEncryption.Decrypt(new MemoryStream(encrypted), key, target, Cancelled);
        return target.ToArray();
    }

    private static string Refusal(byte[] encrypted, string key) => Assert.Throws<InvalidDataException>(() => Decrypted(encrypted, key)).Message;

    private sealed class FailingAtEnd(byte[] content) : MemoryStream(content)
    {
        public override int Read(byte[] buffer, int offset, int count) =>
            base.Read(buffer, offset, count) is > 0 and var read ? read : throw new IOException("broke off");
    }
}
