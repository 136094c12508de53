using System.Collections.Immutable;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Deployment;

namespace RestReplicas.CommandLine.Tests.Deployment;

/// <summary>The state of a machine, as a deployment sees it.</summary>
internal sealed record SimulatedMachine
{
    /// <summary>The installed folder.</summary>
    public ImmutableDictionary<string, string> Files { get; init; } = [];

    /// <summary>The installed program is just its version; null if there is none.</summary>
    public string? Program { get; init; }

    public bool IsRunning { get; init; }

    public bool Votes { get; init; }

    /// <summary>For a voter with a new disk, the status requests until it has its vote.</summary>
    public int LooksUntilVote { get; init; }

    /// <summary>Why the program does not start, although ssh works.</summary>
    public string? SessionError { get; init; }

    /// <summary>Whether the node may bootstrap a cluster although there are no backups.</summary>
    public bool HasFirstStart { get; init; }

    public bool IsReachable { get; init; } = true;

    /// <summary>Whether its node never becomes ready, as with a closed peer port.</summary>
    public bool IsCutOff { get; init; }

    /// <summary>Whether another deployment has its lock.</summary>
    public bool IsBusy { get; init; }

    /// <summary>The password for which <c>sudo</c> asks three times; null if it needs none.</summary>
    public string? Password { get; init; }

    public string? InstallError { get; init; }

    /// <summary>The voters in the installed settings, all of which a bootstrap needs.</summary>
    public List<string> ConfiguredVoters
    {
        get
        {
            var settings = JsonNode.Parse(Files[FileNames.Settings].Split('\n', 2)[1])!;
            return [.. settings["Cluster"]!["Voters"]!.AsObject().Select(voter => voter.Key)];
        }
    }

    public NodeDifference Compare(ImmutableDictionary<string, string> files, string program)
    {
        var changed = files.Except(Files).Select(file => file.Key).ToList();
        return new NodeDifference
        {
            Version = program,
            ReplacedVersion = Program == program ? null : Program,
            IsInstalled = Program is not null,
            IsRunning = IsRunning,
            Starts = !IsRunning || Program != program || changed.Contains(FileNames.Settings),
            Revision = RevisionOf(files),
            InstalledRevision = RevisionOf(Files),
            Record = JsonSerializer.Deserialize<DeploymentRecord>(Files.GetValueOrDefault(FileNames.Deployed, "null")),
            HasSameRecord = !changed.Contains(FileNames.Deployed),
            ChangedFiles = [.. changed.Except([FileNames.Deployed, FileNames.Revision])],
        };
    }

    private static long? RevisionOf(ImmutableDictionary<string, string> files) =>
        files.TryGetValue(FileNames.Revision, out var text) ? long.Parse(text, CultureInfo.InvariantCulture) : null;
}
