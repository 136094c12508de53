using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.Json;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.Tests.Configuration;

/// <summary>What an operator sees of a node that cannot start: sentences, exit code 1, no stack trace.</summary>
[Tier(Tier.Full)]
public sealed class StartTests : FolderTest
{
    [Fact]
    public async Task Starting_without_settings_advises_the_local_cluster_and_three_plain_instances()
    {
        var lines = await Refusal();

        Assert.Contains("  dotnet run --project src/RestReplicas.Local", lines);
        Assert.Equal(3, lines.Count(line => line.ContainsAll("RestReplicas.dll", "--Node:Name=", "--Lease:Redis:0=")));
    }

    [Fact]
    public async Task Starting_with_too_few_settings_lists_every_required_setting()
    {
        var errors = await Refusal("--Node:Rehearse=false");

        Assert.Equal(
            ["Node:Name", "Node:PublicUrl", "Node:PeerUrl", "Node:DataDirectory", "Cluster:Voters"], errors.Select(line => line.Split(' ')[0]));
    }

    [Fact]
    public async Task Unknown_arguments_are_reported_together_with_other_configuration_errors()
    {
        string[] mistakes = ["--bogus", "x", "secret", "--Changes:Readers=none", "--quiet=1", "--Cluster:Secret"];
        var errors = await Refusal([.. Valid($"http://127.0.0.1:{Ports.Free()}"), .. mistakes]);

        Assert.Equal(
            ["--bogus", "An", "--quiet", "--Cluster:Secret", "Changes:Readers"], errors.Select(line => line.Split(' ')[0]));
        Assert.DoesNotContain(errors, line => line.Contains("secret", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Starting_on_a_port_in_use_fails_with_a_one_line_error()
    {
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        var port = ((IPEndPoint)taken.LocalEndpoint).Port;

        var errors = await Refusal(Valid($"http://127.0.0.1:{port}"));

        var line = Assert.Single(errors);
        Assert.Contains($"127.0.0.1:{port}", line, StringComparison.Ordinal);
        Assert.Contains("Node:PublicListen", line, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Starting_on_an_address_of_another_machine_fails_with_a_one_line_error()
    {
        var errors = await Refusal(Valid("http://192.0.2.1:8081"));

        Assert.Contains("Node:PublicUrl", Assert.Single(errors), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Starting_with_an_unusable_data_directory_fails_with_a_one_line_error()
    {
        var file = Path.Combine(Folder, "a-file");
        await File.WriteAllTextAsync(file, "", Cancelled);

        var errors = await Refusal([.. Valid($"http://127.0.0.1:{Ports.Free()}"), $"--Node:DataDirectory={Path.Combine(file, "n1")}"]);

        Assert.Contains(file, Assert.Single(errors), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Starting_with_the_data_directory_of_another_cluster_fails_with_a_one_line_error()
    {
        await using (await WebNode.Start("n1", Folder, WebNode.Voters(1), ("Cluster:Name", "first")))
        {
        }

        var errors = await Refusal([.. Valid($"http://127.0.0.1:{Ports.Free()}"), "--Cluster:Name=second"]);

        Assert.Contains("first", Assert.Single(errors), StringComparison.Ordinal);
    }

    [Fact]
    public void A_glibc_too_old_for_SQLite_is_explained_in_a_one_line_error()
    {
        var missing = new DllNotFoundException("Unable to load shared library 'e_sqlite3' or one of its dependencies.\nlibc.so.6: version `GLIBC_2.34' not found");

        var sentence = StartupErrors.Explain(new TypeInitializationException("SqliteConnections", missing));

        Assert.Contains("glibc 2.34 or newer", sentence, StringComparison.Ordinal);
        Assert.DoesNotContain("\n", sentence, StringComparison.Ordinal);
    }

    /// <summary>The kernel allows the processes of one user, in all containers, only so many watches.</summary>
    [Fact]
    public async Task Settings_files_are_not_watched_for_changes()
    {
        await using var node = await WebNode.Start("n1", Folder, WebNode.Voters(1));
        var files = ((IConfigurationRoot)node.Services.GetRequiredService<IConfiguration>()).Providers.OfType<JsonConfigurationProvider>().ToList();
        Assert.NotEmpty(files);
        Assert.All(files, file => Assert.False(file.Source.ReloadOnChange));
    }

    private string[] Valid(string publicUrl)
    {
        var peers = $"http://127.0.0.1:{Ports.Free()}";
        return
        [
            "--Node:Name=n1", $"--Node:PublicUrl={publicUrl}", $"--Node:PeerUrl={peers}", $"--Cluster:Voters:n1={peers}",
            $"--Node:DataDirectory={Path.Combine(Folder, "n1")}", "--Logging:LogLevel:Default=None",
        ];
    }

    /// <summary>The lines that a node writes before it ends with the exit code 1.</summary>
    private static async Task<string[]> Refusal(params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(Programs.DotNet, [Path.Combine(AppContext.BaseDirectory, "RestReplicas.dll"), .. arguments])
        {
            RedirectStandardError = true,
            RedirectStandardOutput = true,
        })!;
        try
        {
            using var patience = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
            patience.CancelAfter(TimeSpan.FromSeconds(60));
            var (output, errors) = (process.StandardOutput.ReadToEndAsync(patience.Token), process.StandardError.ReadToEndAsync(patience.Token));
            await process.WaitForExitAsync(patience.Token);
            Assert.Equal((1, ""), (process.ExitCode, await output));
            return (await errors).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        }
        finally
        {
            process.Kill();
        }
    }
}
