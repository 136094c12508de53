namespace RestReplicas.CommandLine.Tests;

/// <summary>A secret that was typed in the wrong place is not repeated in the error.</summary>
[Tier(Tier.Full)]
public sealed class SecretsInErrorsTests : FolderTest
{
    private const string Secret = "wJalr/hunter2hunter2hunter2";
    private const string Key = "rr_ops_hunter2aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa";
    private const string Bucket = "--Backups:S3AccessKey=id --Backups:S3Endpoint=http://127.0.0.1:1";
    private const string Serve = "serve --Node:Name=n1 --Node:DataDirectory=n1 --Cluster:Voters:n1=http://127.0.0.1:1";

    [Theory]
    [InlineData("backup --from http://ann:hunter2@127.0.0.1:1", "RESTREPLICAS_AUTHORIZATION")]
    [InlineData("cluster status --nodes ann:hunter2@127.0.0.1:1", "RESTREPLICAS_AUTHORIZATION")]
    [InlineData($"backup --from http://127.0.0.1:1 --key-file {Key}", "--key-file")]
    [InlineData($"backup --from http://127.0.0.1:1 --authority {Key}", "cannot be read")]
    [InlineData($"backup --from http://127.0.0.1:1 {Key}", "rr_…")]
    [InlineData("backup http://ann:hunter2@127.0.0.1:1", "127.0.0.1")]
    [InlineData($"open --from s3://bucket {Bucket} --Backups:S3SecretFile={Secret}", "Backups:S3SecretFile")]
    [InlineData($"open --from s3://id:{Secret}@bucket", "s3://")]
    [InlineData($"cluster init n1=127.0.0.1 --backups s3://bucket --s3-access-key id --s3-secret-file {Secret}", "--s3-secret-file")]
    [InlineData($"{Serve} --Cluster:SecretFile={Secret}", "Cluster:SecretFile")]
    [InlineData($"{Serve} --Backups:To=. --Backups:KeyFile={Secret}", "Backups:KeyFile")]
    [InlineData($"{Serve} --Backups:To=s3://bucket {Bucket} --Backups:S3SecretFile={Secret}", "Backups:S3SecretFile")]
    [InlineData($"{Serve} --Backups:To=s3://id:{Secret}@bucket", "no credentials")]
    [InlineData($"{Serve} --Backups:To=http://ann:hunter2@127.0.0.1:1/bucket", "Backups:S3Endpoint")]
    [InlineData($"{Serve} --Tls:Certificate=tls.pem --Tls:Key={Secret} --Node:PublicUrl=https://127.0.0.1:2", "Tls:Key")]
    [InlineData("--redis 127.0.0.1:1,password=hunter2", "no password")]
    public async Task The_error_names_the_mistake_but_not_the_secret(string words, string part)
    {
        var output = await Cli.Output([.. Cli.Local, .. words.Split(' ')], 1, null, Folder);

        Assert.Contains(part, output, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", output, StringComparison.Ordinal);
    }
}
