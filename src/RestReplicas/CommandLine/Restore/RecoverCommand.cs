using System.CommandLine;
using RestReplicas.Backups.Files;
using RestReplicas.Backups.Planning;
using RestReplicas.Backups.Restore;
using RestReplicas.CommandLine.Parsing;
using RestReplicas.Configuration.Loading;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Files;
using RestReplicas.Storage.Restore;

namespace RestReplicas.CommandLine.Restore;

/// <summary>
/// <c>RestReplicas recover</c> (PROTOCOL.md, Restored clusters): creates a new cluster from one disk or from a backup. It never
/// prompts, and changes nothing if it fails.
/// </summary>
internal static class RecoverCommand
{
    private const string Examples = """
        Stop all nodes first. This node becomes the only voter. Then move the other nodes' data directories aside, and start all nodes:
        the others get their votes back when they have caught up.

        A node from 'cluster init' needs no options: run this in its folder, or with sudo for its service. It takes the disk if that has
        a cluster, and otherwise Backups:To. Other nodes without data may keep running.

        Settings are read as a node reads them (appsettings.json, environment, --Section:Key=value): Cluster:Name and Cluster:Voters,
        Backups:To, the S3 settings for s3://, and Backups:KeyFile. Give --Backups:KeyFile=FILE once for each further key.

        The exit code is 0 if all was restored that was asked for, 3 if the data was restored and is incomplete, and 1 if nothing was.

        Examples:
          restreplicas recover
          restreplicas recover --data /var/lib/restreplicas --name n1
          restreplicas recover --from backup.db --data /var/lib/restreplicas --name n1
          restreplicas recover --from /mnt/backups --data /var/lib/restreplicas --name n1 --Backups:KeyFile=backup.key
          restreplicas recover --from /mnt/backups --at 2026-12-22T18:26 --data /var/lib/restreplicas --name n1 --dry-run
          restreplicas recover --from /mnt/backups --of restreplicas --Cluster:Name=drill --data drill --name n1
        """;

    public static CommandWithSettings Create(CommandHost host)
    {
        var command = new CommandWithSettings(
            "recover", "Creates a new cluster from a backup, or from one disk when no majority of the disks is left.", Examples);
        RestoreOptions.ForNode().ForEach(command.Add);
        RestoreOptions.ForSource().ForEach(command.Add);
        command.SetAction(parsed => host.Recover(parsed, invocation => CommandErrors.Explain(() => Run(parsed, invocation))));
        return command;
    }

    /// <summary>Throws <see cref="StartupException"/> with a sentence for the operator if it refuses.</summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> Run(ParseResult parsed, Invocation invocation)
    {
        var arguments = RestoreOptions.Read(parsed, invocation);
        if (arguments is { From: null, Fallback: { } location } && !HasCluster(arguments.Data))
        {
            Console.WriteLine($"'{arguments.Data}' has no cluster, so the source is {location}.");
            arguments = arguments with { From = location };
        }

        if (arguments.IsDryRun)
        {
            return await DryRun(arguments, invocation);
        }

        var (data, plan) = await Restore(arguments, invocation);
        foreach (var line in RecoveryReport.Lines(arguments, data, invocation).Concat(plan.Notes))
        {
            Console.WriteLine(line.TrimEnd());
        }

        if (plan.Missing is { } missing)
        {
            await Console.Error.WriteLineAsync(
                $"The restore is incomplete: it ends at {data.Last}. {missing.TrimEnd()}\nStart the node only if that state will do. "
                + $"Otherwise move '{arguments.Data}' aside before you recover again.");
        }

        return plan.ExitCode;
    }

    public static async Task<Restored> Restore(RestoreArguments arguments, Invocation invocation)
    {
        var voters = new VoterCheck(arguments, invocation);
        await voters.RefuseResponding();
        using var directory = arguments.From is null
            ? DataDirectory.Recovery.OfDisk(arguments.Data)
            : DataDirectory.Recovery.IntoEmpty(arguments.Data, arguments.Backups.IsGuarded ? IsWithoutCluster : null);
        using var signals = new EndingSignals(signal => Interrupt(directory, signal));
        directory.Begin();
        var options = new RecoveryOptions(arguments.Cluster.Name, arguments.Name)
        {
            Approve = voters.Approve,
            ExpectsOtherVoters = !arguments.IsCopy,
        };
        var restored = await new Restorer(arguments).Restore(directory, options);
        PrintWarning(voters);
        return restored;
    }

    /// <summary>Prints the plan before it looks at the nodes and the directory, so that it is of use while the cluster runs.</summary>
    public static async Task<int> DryRun(RestoreArguments arguments, Invocation invocation)
    {
        using var temporary = new TemporaryData();
        temporary.RemoveAbandoned();
        using var disk = arguments.From is null ? DataDirectory.Recovery.OfDisk(arguments.Data) : null;
        var (plan, inForce) = await new Restorer(arguments).DryRun(disk, temporary.CreateData);
        PrintPlan(plan);

        var voters = new VoterCheck(arguments, invocation);
        await voters.RefuseResponding();
        voters.Approve(inForce);
        PrintWarning(voters);
        if (disk is null && (!arguments.Backups.IsGuarded || HasCluster(arguments.Data)))
        {
            DataDirectory.RefuseData(Path.GetFullPath(arguments.Data));
        }

        Console.WriteLine("Nothing was changed, because of --dry-run.");
        return plan.ExitCode;
    }

    public static void PrintPlan(RestorePlan plan)
    {
        Console.WriteLine($"The restored state would end at {plan.Reached}.");
        foreach (var note in plan.Notes)
        {
            Console.WriteLine(note.TrimEnd());
        }

        Console.WriteLine(plan.Missing is { } missing ? $"The plan is incomplete. {missing.TrimEnd()}" : "The plan is complete.");
    }

    private static void PrintWarning(VoterCheck voters)
    {
        if (voters.Warning is { } warning)
        {
            Console.Error.WriteLine(warning);
        }
    }

    private static bool HasCluster(string data)
    {
        using var disk = Directory.Exists(data) ? DataDirectory.Recovery.OfDisk(data) : null;
        return disk?.Database is { } database && !IsWithoutCluster(database);
    }

    private static bool IsWithoutCluster(string database)
    {
        try
        {
            return BackupContents.TryRead(database) is null;
        }
        catch (InvalidDataException)
        {
            return false; // a damaged disk may have the only copy of some writes
        }
    }

    private static void Interrupt(DataDirectory.Recovery directory, PosixSignalContext signal)
    {
        DataFolders.StopCreating();
        if (!directory.Interrupt())
        {
            signal.Cancel = true; // only the report is left
            return;
        }

        Console.Error.WriteLine($"Interrupted: nothing was restored. No node starts on '{directory.Root}' until you run this again.");
    }
}
