using Microsoft.Extensions.Logging.Abstractions;
using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;
using RestReplicas.Operations.Backups;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Snapshots;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Files;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Snapshots;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Tests.Storage.Files;

/// <summary>A kind of durable file. Each function gets the path of the file or directory.</summary>
/// <param name="Write">Throws to report a failure.</param>
/// <param name="Read">Describes the content, and throws if it is damaged.</param>
internal sealed record FileKind(string Name, Action<string> Prepare, Action<string> Write, Func<string, string> Read);

/// <param name="source">A node with the documents "a" and "b", which together are larger than a part.</param>
/// <param name="snapshotFile">A copy of the node's snapshot.</param>
internal sealed class FileKinds(WebNode source, Snapshot snapshot, string snapshotFile)
{
    private const string Key = "a key for the backups";

    private static readonly byte[] Small = "the new content"u8.ToArray();

    public IEnumerable<FileKind> All =>
    [
        new("node's file", WriteEarlier, path => DurableFile.Replace(path, Small), Hash),
        new("keys file", WriteEarlier, path => DurableFile.Overwrite(path, Small), Hash),
        new("folder's file", WriteEarlier, path => AtomicFile.Write(path, Small), Hash),
        new("rolled-back writes", CreateFolder, SaveRolledBack, HashAll),
        new("export", WriteEarlier, Export, Hash),
        new("backup command", path => File.Copy(snapshotFile, path), DownloadBackup, CheckCopy),
        new("log file", CreateFolder, path => Wait(new DirectoryStore(path).AddSmall("log/a/1", Small, default)), HashAll),
        new("scheduled backup", CreateFolder, StoreBackup, HashAll),
        new("encrypted backup", path => File.Copy(snapshotFile, path), Encrypt, Decrypt),
        new("snapshot", Install, CreateSnapshot, CheckSnapshots),
        new("new node", path => Open(path).Dispose(), FetchAndInstall, CheckData),
        new("compaction", Install, Compact, CheckData),
        new("restore", CreateFolder, Restore, CheckData),
    ];

    public static string HashAll(string path) => string.Join(' ', Directory.GetFiles(path, "*", SearchOption.AllDirectories).Select(Hash));

    private static string Hash(string path) => Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path)));

    private static void Wait(Task task) => task.GetAwaiter().GetResult();

    private static void WriteEarlier(string path) => File.WriteAllText(path, "earlier");

    private static void CreateFolder(string path) => Directory.CreateDirectory(path);

    private static DataDirectory Open(string path) => DataDirectory.Open(path, "test");

    private static void SaveRolledBack(string path) =>
        RolledBackFile.Write(path, [Entry.Create(new Position(new Term(1), 1), EntryKind.Command, 0, Small)]);

    private static void Encrypt(string path) => BackupEncryption.Replace(path, Key, _ => { }, default);

    private static string Decrypt(string path)
    {
        if (File.Exists(path))
        {
            return Hash(path);
        }

        using var encrypted = File.OpenRead($"{path}.gpg");
        BackupEncryption.Decrypt(encrypted, Key, Stream.Null, default);
        return "encrypted";
    }

    private static string CheckCopy(string path) => SnapshotFile.Check(path).Log.Base.ToString(CultureInfo.InvariantCulture);

    private static string CheckSnapshots(string path) => string.Join(' ', Directory.GetFiles($"{path}/snapshots").Select(CheckCopy));

    private static string CheckData(string path)
    {
        if (!File.Exists($"{path}/current"))
        {
            return "no data";
        }

        using var directory = Open(path);
        Assert.Null(directory.QuarantineNote);
        using var connection = SqliteConnections.OpenReader(directory.Database);
        SnapshotFile.CheckPages(connection);
        SnapshotFile.CheckRows(connection);
        using var reader = new DocumentReader(directory, new StorageOptions());
        return $"{Path.GetFileName(directory.Generation)} {reader.Get("things", "b").Document?.Body.Length}";
    }

    private static void CreateSnapshot(string path)
    {
        using var directory = Open(path);
        using var creator = new SnapshotCreator(directory, new StorageOptions(), NullLogger<SnapshotCreator>.Instance);
        Assert.IsType<SnapshotTaken>(AnswerOf(creator.Take));
    }

    private static void Compact(string path)
    {
        using var directory = Open(path);
        using var run = new CopyRun();
        directory.Compact(run);
    }

    private static Input AnswerOf(Action<Action<Input>> start)
    {
        var answer = new TaskCompletionSource<Input>();
        start(answer.SetResult);
        return answer.Task.GetAwaiter().GetResult();
    }

    private void Export(string path)
    {
        using var output = new OutputFile(path);
        output.Content.Write(File.ReadAllBytes(snapshotFile));
        output.Content.Write(Small);
        output.Complete();
    }

    private void DownloadBackup(string path)
    {
        using var http = new HttpClient();
        Wait(new BackupDownload(http, new Uri(source.Url), path).Run(default));
    }

    private void StoreBackup(string path) =>
        Wait(new DirectoryStore(path).Add(new BackupName("test", DateTime.UtcNow, snapshot.At, IsEncrypted: false), snapshotFile, default));

    private void Install(string path)
    {
        using var directory = Open(path);
        File.Copy(snapshotFile, directory.IncomingFile(snapshot.Id));
        Install(directory);
    }

    private void Install(DataDirectory directory) =>
        directory.Install(snapshot, new HardState(new Term(9), null), keepsLog: false, NullLogger.Instance);

    /// <summary>Fetches again after a failure, as a node does, so that a part that was wrongly kept would be installed.</summary>
    private void FetchAndInstall(string path)
    {
        var time = TimeProvider.System;
        var cluster = new ClusterOptions { Voters = { ["n1"] = source.Status.Address.PeerUrl } };
        var replication = new ReplicationOptions { BatchLimit = Eventually.Limit, ElectionSilence = TimeSpan.FromMilliseconds(20) };
        using var directory = Open(path);
        using var peers = new PeerClient(
            new NodeOptions { Name = "n2" }, cluster, replication, time, NullLogger<PeerClient>.Instance, () => new SocketsHttpHandler());
        using var fetcher = new SnapshotFetcher(peers, directory, new StorageOptions(), time, NullLogger<SnapshotFetcher>.Instance);
        Assert.True(Fetch() || Fetch());
        Install(directory);

        bool Fetch() => AnswerOf(answer => fetcher.Fetch(new FetchSnapshot(source.Status.Name, snapshot), answer)) is SnapshotFetched;
    }

    private void Restore(string path)
    {
        using var recovery = DataDirectory.Recovery.IntoEmpty(path);
        recovery.Begin();
        recovery.Run(snapshotFile, new("test", source.Status.Name), log: [], origin: _ => null);
    }
}
