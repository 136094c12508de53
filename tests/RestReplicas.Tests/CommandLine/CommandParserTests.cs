using static RestReplicas.Tests.Harness.ServerCommands;

namespace RestReplicas.Tests.CommandLine;

public sealed class CommandParserTests
{
    [Theory]
    [InlineData("recover --from a.db --name n1 --data --dry-run", "--data needs a value, but the option --dry-run follows")]
    [InlineData("recover --from a.db --name n1 --data= --dry-run", "--data needs a value")]
    [InlineData("recover --from a.db --name n1 --data --dryrun", "--data needs a value")]
    [InlineData("recover --from a.db --name n1 --data -h", "--data needs a value")]
    [InlineData("recover --data --Cluster:Secret=hidden", "--data needs a value, but the option --Cluster:Secret follows")]
    [InlineData("recover --data= d", "--data needs a value")]
    [InlineData("recover --data:x d", "recover does not expect 'd'")]
    [InlineData("recover --data d --data", "--data needs a value")]
    [InlineData("recover --data --name=n1", "--data needs a value")]
    [InlineData("recover --Node:DataDirectory --dry-run", "--Node:DataDirectory needs a value")]
    [InlineData("recover --dry-run=false", "recover does not expect 'false'")]
    [InlineData("recover --dry-rn", "recover does not expect '--dry-rn' here. Did you mean --dry-run?")]
    [InlineData("key revoke shop --file --previous", "--file needs a value")]
    [InlineData("open --from a.db --at --dry-run", "--at needs a value")]
    [InlineData("backups /mnt/backups", "backups does not expect '/mnt/backups'")]
    public void A_mistaken_command_line_is_refused(string line, string error)
    {
        var refusal = Assert.Throws<StartupException>(() => Parse(line.Split(' ')));

        Assert.StartsWith(error, refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--data=--dry-run", "--dry-run")]
    [InlineData("--data -d", "-d")]
    [InlineData("--data @d", "@d")]
    [InlineData("--data recover", "recover")]
    [InlineData("--data=a=b:c", "a=b:c")]
    [InlineData("--data first --force --data last --force", "last")]
    [InlineData("--node:datadirectory=d", "d")]
    [InlineData("--Node:DataDirectory=-h", "-h")]
    public void An_unusual_value_is_taken_as_it_is(string options, string data)
    {
        var arguments = ReadRecover(["--name", "n1", .. options.Split(' ')]);

        Assert.Equal((data, false), (arguments.Data, arguments.IsDryRun));
    }

    [Theory]
    [InlineData("backups")]
    [InlineData("-x")]
    [InlineData("@secret")]
    [InlineData("")]
    public void The_value_of_a_setting_reaches_the_node(string value) =>
        Assert.Equal([$"--Cluster:Secret={value}"], Parse("serve", "--Cluster:Secret", value).UnmatchedTokens);

    [Theory]
    [InlineData("recover -h", "recover [options] [--Section:Key=value ...]\n")]
    [InlineData("recover --data d --unknown --help", "--dry-run")]
    [InlineData("recover --from a.db --name n1 --Node:DataDirectory -h", "--dry-run")]
    [InlineData("open -h", "TMPDIR")]
    [InlineData("backups -?", "dotnet RestReplicas.dll backups --from")]
    [InlineData("key create -h", "--scopes")]
    [InlineData("key", "revoke")]
    [InlineData("serve -h", "Node__Name=n1")]
    public void Each_command_has_its_help(string line, string part) =>
        Assert.Contains(part, Run(line.Split(' ')).Output.ReplaceLineEndings("\n"), StringComparison.Ordinal);

    [Theory]
    [InlineData("--Clustr:Name=drill", "Cluster")]
    [InlineData("--Backup:KeyFile k", "Backups")]
    public void A_misspelled_section_is_refused_by_a_command_that_reads_only_some_sections(string setting, string meant)
    {
        var refusal = Assert.Throws<StartupException>(() => ReadRecover(["--name", "n1", "--data", "d", .. setting.Split(' ')]));

        Assert.Contains($"Did you mean {meant}?", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_version_is_printed_beside_other_options() =>
        Assert.Equal(ProductVersion.Version, Run("recover", "--data", "d", "--version").Output.TrimEnd());
}
