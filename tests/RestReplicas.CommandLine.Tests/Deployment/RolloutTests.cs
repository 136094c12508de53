using RestReplicas.CommandLine.Tests.Administration;
using RestReplicas.Configuration;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Deployment;

namespace RestReplicas.CommandLine.Tests.Deployment;

/// <summary><c>cluster deploy</c> with a real folder and simulated machines. The first node leads.</summary>
[Tier(Tier.Full)]
public sealed class RolloutTests : ClusterFolderTest
{
    private const string ThreeNodes = "n1=127.0.0.1 n2=127.0.0.2 n3=127.0.0.3";

    private readonly SimulatedSite _site = new();
    private string _program = "2.0";
    private TimeSpan _voteLimit = Eventually.Limit;

    [Fact, Tier(Tier.Extended)]
    public async Task A_deployment_that_loses_its_connection_at_any_message_is_completed_by_the_next()
    {
        await Init(ThreeNodes);
        await LoseEachMessage("start n1, start n2, start n3");

        await CreateKey("billing");
        await LoseEachMessage("copy n2, copy n3, copy n1");

        _program = "3.0";
        await LoseEachMessage("restart n2, restart n3, restart n1");

        await Run("cluster add n4=127.0.0.4 --voter");
        await LoseEachMessage("start n4, promote n4, restart n1, restart n3, restart n2");
    }

    [Fact]
    public async Task A_folder_whose_line_ends_were_converted_changes_no_machine()
    {
        await DeployFirst();
        foreach (var file in Directory.GetFiles(Shop, "*", SearchOption.AllDirectories))
        {
            File.WriteAllText(file, File.ReadAllText(file).ReplaceLineEndings("\r\n"));
        }

        await Expect(0, "");
        Assert.Equal("1", Read("revision"));
    }

    [Fact]
    public async Task A_voter_that_was_added_before_the_first_deployment_is_promoted_only_when_there_is_a_leader()
    {
        await Init("n2=127.0.0.2");
        await Run("cluster add n1=127.0.0.1 --voter");

        await LoseEachMessage("start n1, start n2");
    }

    [Fact]
    public async Task The_only_voter_restarts_with_its_new_settings_before_the_others_vote()
    {
        await Init("n1=127.0.0.1");
        await Expect(0, "start n1");
        await Run("cluster add n2=127.0.0.2 n3=127.0.0.3 --voter");

        await Expect(0, "start n2, start n3, restart n1, promote n2, promote n3", "writes pause during a restart");
    }

    [Fact]
    public async Task While_a_machine_is_down_the_other_voters_get_only_the_keys_and_a_learner_gets_all()
    {
        await DeployFirst();
        await Run("cluster add n4=127.0.0.4");
        await Expect(0, "copy n2, copy n3, copy n1, start n4");
        await CreateKey("urgent");
        ChangeSetting();
        _site.Change("n3", machine => machine with { IsReachable = false, IsRunning = false });

        await Expect(2, "keys n2, restart n4, keys n1", "n1: has the API keys;", "n3: NOT reached (Connection closed).", "when n3 can be");

        _site.Change("n3", machine => machine with { IsReachable = true });
        await Expect(0, "start n3, restart n2, restart n1");
    }

    [Fact]
    public async Task A_new_voter_that_is_not_reached_keeps_no_other_from_restarting()
    {
        await DeployFirst();
        await Run("cluster add n4=127.0.0.4 --voter");
        _site.Change("n4", machine => machine with { IsReachable = false });

        await Expect(2, "restart n2, restart n3, restart n1");

        _site.Change("n4", machine => machine with { IsReachable = true });
        await Expect(0, "start n4, promote n4");
    }

    [Fact]
    public async Task A_failed_installation_stops_the_deployment_before_the_next_machine()
    {
        await DeployFirst();
        _program = "3.0";
        _site.Change("n3", machine => machine with { InstallError = "<node>/tls.pem is wrong." });

        await Expect(1, "restart n2", "says: n3/tls.pem is wrong.", "Run it again", "n1: not changed yet.\nn2: up to date.\nn3: begun");

        _site.Change("n3", machine => machine with { InstallError = null });
        await Expect(0, "restart n3, restart n1", "cluster finish-upgrade");
    }

    [Fact]
    public async Task A_node_that_does_not_become_ready_fails_each_deployment_and_a_new_cluster_may_still_start()
    {
        await Init(ThreeNodes);
        _site.Change("n3", machine => machine with { IsCutOff = true });
        await Expect(1, "start n1, start n2, start n3", "n1: up to date, but not ready.");
        Assert.All(ClusterFolder.At(Shop).NodeFolders, node => Assert.True(File.Exists(node.PathOf(SimulatedSession.FirstStart))));

        _site.Machines.Remove("n3");
        await Expect(0, "start n3, copy n2, copy n1");

        _site.Change("n3", machine => machine with { IsCutOff = true });
        await Expect(1, "copy n3", "n2: up to date.\nn3: up to date, but not ready.");
    }

    [Fact]
    public async Task A_dry_run_and_a_refused_deployment_change_no_machine()
    {
        await DeployFirst();
        var outdated = await CopyFolder("outdated");
        ChangeSetting();
        Assert.Contains("n1 (the leader) restarts.", (await Deploy(Shop, _site, isDryRun: true)).Output);

        _site.Change("n3", machine => machine with { IsBusy = true });
        await Expect(1, events: "", "Another deployment is running on n3.");
        _site.Change("n3", machine => machine with { IsBusy = false });
        await Expect(0, "restart n2, restart n3, restart n1");

        Assert.Contains("does not descend", (await Deploy(outdated, _site)).Output);
        _program = "0.9";
        await Expect(1, events: "", "this program is older");
        _site.Machines.Keys.ToList().ForEach(name => _site.Change(name, machine => machine with { IsReachable = false }));
        await Expect(1, events: "", "No machine was reached.");
    }

    [Theory]
    [InlineData("1.0.2555", 8, "n1 runs release 1.0.2555")]
    [InlineData(ProductVersion.Previous, 7, "The cluster is at level 7")]
    public async Task A_cluster_that_is_too_old_gets_the_new_program_only_while_it_is_stopped(string release, int level, string reason)
    {
        _program = release;
        await DeployFirst();
        _site.Level = level;

        _program = "2.0";
        await Expect(1, events: "", reason, "Nothing was changed", "stop all nodes");

        _site.Machines.Keys.ToList().ForEach(name => _site.Change(name, machine => machine with { IsRunning = false }));
        await Expect(0, "start n1, start n2, start n3");
    }

    [Fact]
    public async Task A_dry_run_refuses_an_outdated_folder_which_only_replace_deploys()
    {
        await DeployFirst();
        var outdated = await CopyFolder("outdated");
        ChangeSetting();
        await Expect(0, "restart n2, restart n3, restart n1");

        Assert.Equal(1, (await Deploy(outdated, _site, isDryRun: true)).Code);
        Assert.Equal(0, (await Deploy(outdated, _site, replaces: true)).Code);
        AssertMatches(outdated, _site);
    }

    [Fact]
    public async Task The_user_is_asked_again_only_for_a_machine_with_another_password()
    {
        await Init(ThreeNodes);
        _site.Change("n1", machine => machine with { Password = "first" });
        _site.Change("n2", machine => machine with { Password = "first" });
        _site.Change("n3", machine => machine with { Password = "second" });

        await Expect(0, "password n1, password n3, start n1, start n2, start n3");
    }

    [Fact]
    public async Task A_deployment_succeeds_only_when_a_replaced_machine_votes_but_delivers_keys_first()
    {
        await Init(ThreeNodes);
        EditDescription(description => description["Settings"]!["Replication"] = new JsonObject { ["ReplaceAfter"] = "00:00:01" });
        await Expect(0, "start n1, start n2, start n3");
        _site.Machines["n2"] = new SimulatedMachine { LooksUntilVote = 4 };
        await Expect(0, "start n2");

        _voteLimit = TimeSpan.Zero;
        _site.Machines["n3"] = new SimulatedMachine { LooksUntilVote = int.MaxValue };
        await CreateKey("urgent");
        await Expect(1, "copy n2, copy n1, start n3", "n3: up to date, but not a voter yet.", "Replace no other machine");
        await Expect(1, events: "", "n3: up to date, but not a voter yet.");

        _site.Change("n2", machine => machine with { IsReachable = false });
        await Expect(2, events: "", "n3: up to date, but not a voter yet.");
    }

    [Theory]
    [InlineData("sudo: sorry, you must have a tty to run sudo", "!requiretty")]
    [InlineData("/var/cache is mounted with noexec", "Remove noexec")]
    public async Task A_program_that_does_not_start_is_not_blamed_on_ssh(string error, string advice)
    {
        await Init("n1=127.0.0.1");
        _site.Change("n1", machine => machine with { SessionError = error });

        await Expect(1, events: "", "ssh works", advice);
    }

    private static IEnumerable<string> WithoutCopies(IEnumerable<string> events) =>
        events.Where(change => change.Split(' ')[0] is not ("copy" or "keys")).Order(StringComparer.Ordinal);

    /// <summary>Tries the next deployment on copies, once for each of its messages. Then it deploys without a loss.</summary>
    private async Task LoseEachMessage(string events)
    {
        for (var message = 1; ; message++)
        {
            var folder = await CopyFolder($"{Guid.NewGuid()}");
            var site = _site.Copy(lostMessage: message);
            var (code, output) = await Deploy(folder, site);
            if (!site.HasLostMessage)
            {
                break;
            }

            var isLostInChecks = output.Contains("The checks lack the view of", StringComparison.Ordinal);
            Assert.True(isLostInChecks == (code == 0), $"Message {message} was lost, and the exit code is {code}:\n{output}");
            AssertStatesAreTrue(folder, site, output);

            var again = await Deploy(folder, site);
            Assert.True(again.Code == 0, $"After the loss of message {message}:\n{again.Output}");
            AssertMatches(folder, site);
            Assert.Equal(WithoutCopies(events.Split(", ")), WithoutCopies(site.Events));
        }

        await Expect(0, events);
        await Expect(0, events: "", "n1: up to date.");
    }

    private void AssertStatesAreTrue(string path, SimulatedSite site, string output)
    {
        var folder = ClusterFolder.At(path);
        foreach (var (name, machine) in site.Machines)
        {
            var state = Regex.Match(output, $"^{name}: (.*)$", RegexOptions.Multiline).Groups[1].Value;
            var isTrue = state.Split(',', ';', '.', '(')[0] switch
            {
                "up to date" => HasFolder(machine, folder.Node(name)),
                "has the API keys" => machine.Files[FileNames.Keys] == File.ReadAllText(folder.PathOf(FileNames.Keys)),
                "not changed yet" or "NOT reached " => !site.Events.Exists(change => change.EndsWith(name, StringComparison.Ordinal)),
                "begun" => true,
                _ => site.Events.Count == 0,
            };
            var awaitsVote = site.StatusOf(name).IsReady && !machine.Votes;
            Assert.True(isTrue && !(awaitsVote && state == "up to date."), $"{name}, after message {site.LostMessage}:\n{output}");
        }
    }

    private void AssertMatches(string path, SimulatedSite site)
    {
        var folder = ClusterFolder.At(path);
        foreach (var (name, node) in folder.Description.Nodes)
        {
            Assert.True(HasFolder(site.Machines[name], folder.Node(name)), $"{name} differs from its folder.");
            Assert.True(site.StatusOf(name).IsReady);
            Assert.Equal(node.Voter, site.Machines[name].Votes);
            Assert.False(node.AwaitsVote);
            Assert.False(File.Exists(folder.Node(name).PathOf(SimulatedSession.FirstStart)));
        }
    }

    private bool HasFolder(SimulatedMachine machine, NodeFolder node) => machine.Program == _program
        && ClusterFolder.ListFiles(node.Root)
            .All(file => machine.Files.GetValueOrDefault(file.Name) == File.ReadAllText(file.FullName).ReplaceLineEndings("\n"));

    private void ChangeSetting() =>
        EditDescription(description => description["Settings"]!["Documents"] = new JsonObject { ["MaxBytes"] = 5000 });

    private async Task DeployFirst()
    {
        await Init(ThreeNodes);
        await Expect(0, "start n1, start n2, start n3");
    }

    /// <param name="events">All changes on the machines since the last call.</param>
    private async Task Expect(int code, string events, params string[] printed)
    {
        var result = await Deploy(Shop, _site);
        Assert.True(result.Code == code, $"Exit code {result.Code}:\n{result.Output}");
        Assert.Equal(events, string.Join(", ", _site.Events));
        Assert.All(printed, part => Assert.Contains(part, result.Output));
        _site.Events.Clear();
        if (code == 0)
        {
            AssertMatches(Shop, _site);
        }
    }

    private async Task<(int Code, string Output)> Deploy(string folder, SimulatedSite site, bool isDryRun = false, bool replaces = false)
    {
        await using var output = new StringWriter();
        var setup = new DeploymentSetup(ClusterFolder.At(folder), new ProgramFile("restreplicas", content: []), output)
        {
            Connect = name => new SimulatedSession(site, name, _program),
            AskPassword = site.AskPassword,
            GrantVote = site.GrantVote,
            IsDryRun = isDryRun,
            Replaces = replaces,
            ReadyLimit = TimeSpan.Zero,
            VoteLimit = _voteLimit,
        };
        try
        {
            return (await DeployCommand.Deploy(setup, Cancelled), output.ToString());
        }
        catch (UserErrorException e)
        {
            return (1, output + e.Message);
        }
        finally
        {
            Assert.Empty(site.OpenSessions);
        }
    }
}
