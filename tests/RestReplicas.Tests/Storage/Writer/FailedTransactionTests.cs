using RestReplicas.Model.BulkChanges;
using static RestReplicas.Tests.Storage.Constraints.ConstraintCommands;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Writer;

/// <summary>Lets each read, and each write, of every kind of transaction fail in turn. <c>SEED=7</c> tries another log.</summary>
[Tier(Tier.Full)]
public sealed class FailedTransactionTests : FolderTest
{
    private static readonly int Seed = int.TryParse(Environment.GetEnvironmentVariable("SEED"), out var seed) ? seed : 1;

    /// <summary>The entries up to here are applied before the transaction. The others are only saved.</summary>
    private readonly int _applied;
    private readonly Entry[] _entries;

    /// <summary>What readers return at each position, if the entries are applied one by one and nothing fails.</summary>
    private readonly HashSet<string> _rightReads = [];
    private readonly StateDigest _lastDigest;

    public FailedTransactionTests()
    {
        var log = new MixedLog(Seed).AddRandom(30).Add(CommandOf(new Change.PutIndex("things", "by-m", "m"))).Add(PutN("kept", 100));
        log.Add(PutN("kept", 101)).Add(CommandOf(new Change.Forget("things", "kept"))).Add(PutN("kept", 102));
        _applied = log.Entries.Length;
        AddEveryKindOfEntry(log);
        _entries = log.Entries;

        using var store = new SteppedStore(Prepare("right", applied: 0));
        for (var index = 0; index <= _entries.Length; index++)
        {
            store.Apply(index);
            _rightReads.UnionWith(store.Read());
        }

        _lastDigest = store.Digest;
    }

    public enum Transaction
    {
        Save,
        Apply,
        SaveAndApply,
        RaiseLevel,

        /// <summary>Each repair, trimming the log and the history, and building indexes.</summary>
        Maintenance,
    }

    public static MatrixTheoryData<Transaction, bool> Cases => new(Enum.GetValues<Transaction>(), [true, false]);

    [Theory]
    [MemberData(nameof(Cases))]
    public void After_any_step_fails_the_caches_match_the_file_and_readers_saw_only_committed_states(Transaction kind, bool isDiskFull)
    {
        var prepared = Prepare("prepared", kind == Transaction.RaiseLevel ? 0 : _applied);
        var step = 0;
        while (Try(prepared, kind, isDiskFull, failingStep: step))
        {
            step++;
        }

        TestContext.Current.SendDiagnosticMessage($"{kind} failed at each of {step} {(isDiskFull ? "writes" : "reads")}");
        Assert.True(step >= 5, $"Only {step} steps have failed.");
    }

    private static void AddEveryKindOfEntry(MixedLog log)
    {
        log.Add(Command.Revoking([new string('a', 64)]).Single()).Add(CommandOf(new Change.Forget("things", "d1")));
        log.Add(CommandOf(new Change.DeleteAll("things", KeepsIndexes: false)));
        var emptiedAt = new Position(new(0), log.Entries.Length);
        var kept = log.Entries.Last(entry => entry.Index > 1 && CommandCodec.Decode(entry.Payload).Changes[0].Id == "kept").Position;
        log.Add(CommandOf(new Change.RemoveHidden("things", "kept", kept)));
        log.Add(CommandOf(new Change.RemoveHidden("things", Id: "", emptiedAt)));
        var progress = new BulkProgress("d0"u8.ToArray(), Counts: default, IsFinished: false);
        var firstStep = new Change.AdvanceRecord("things", BulkKind.Patch, From: null, Key("bulk").Hash, progress);
        var created = log.Add(CommandOf(firstStep)).Entries[^1].Position;
        log.Add(CommandOf(firstStep with { From = new RecordVersion(created, created) }));
        log.AddRandom(3).Add(Put("d0", key: Key("new"))).Add(Schema());
    }

    /// <summary>Returns the path of a data directory that has saved all entries.</summary>
    private string Prepare(string name, int applied)
    {
        var path = Path.Combine(Folder, name);
        CreateDisk(path, ClusterLevel.First);
        using var store = new SteppedStore(path);
        store.Save(_entries, applyThrough: applied);
        return path;
    }

    /// <summary>Returns false if the transaction has fewer steps, so that nothing failed.</summary>
    private bool Try(string prepared, Transaction kind, bool isDiskFull, int failingStep)
    {
        var path = Path.Combine(Folder, "copy");
        Directory.CreateDirectory(Path.Combine(path, "gen-1"));
        File.Copy(Path.Combine(prepared, "current"), Path.Combine(path, "current"), overwrite: true);
        File.Copy(Path.Combine(prepared, "gen-1", "replica.db"), Path.Combine(path, "gen-1", "replica.db"), overwrite: true);
        using var store = new SteppedStore(path);
        List<string> reads = [.. store.Read(), .. store.Read()];
        var steps = 0;

        // A read fails once. The disk stays full, or the next attempt would hide what the first one has left behind.
        using (new FailingFiles(store.Connection, () => !isDiskFull && Step() == 0, () => isDiskFull && Step() >= 0))
        {
            Run(store, kind);
        }

        var hasFailed = steps > failingStep;
        try
        {
            Assert.Empty(reads.Concat(store.Read()).Except(_rightReads));
            Check(store, kind, metReadError: hasFailed && !isDiskFull);
        }
        catch (Xunit.Sdk.XunitException e)
        {
            Assert.Fail($"SEED={Seed}, step {failingStep}: {e.Message}");
        }

        return hasFailed;

        // Returns the number of steps since the failing one.
        int Step()
        {
            if (steps == failingStep)
            {
                reads.AddRange(store.Read());
            }

            return steps++ - failingStep;
        }
    }

    private void Check(SteppedStore store, Transaction kind, bool metReadError)
    {
        var damage = store.Reports.OfType<StateDamaged>().ToList();
        if (store.Store.Connection.Failure is not null)
        {
            // While SQLite reads a changed schema, it reports a failed read like any other failure of the disk.
            var mayFail = metReadError && kind is Transaction.Save or Transaction.RaiseLevel;
            Assert.True(mayFail, $"The store has failed: {store.Store.Connection.Failure}");
            Assert.Equal(kind == Transaction.Save ? _applied : 0, store.Data.States.Current.Position.Index);
            return;
        }

        store.AssertCachesMatchFile();
        Assert.DoesNotContain(damage, found => found.IsPermanent);
        var mayBeRepeated = kind == Transaction.RaiseLevel; // SQLite reads a changed schema again after a failed attempt
        Assert.InRange(damage.Count, metReadError && !mayBeRepeated ? 1 : 0, metReadError ? 1 : 0);

        // Saves that waited for space go first. A state that could not be read is no longer changed.
        store.Save([], new HardState(new(9), VotedFor: null), applyThrough: _entries.Length);
        Assert.Null(store.Store.Connection.Failure);
        Assert.Equal(_entries.Length + (kind is Transaction.Save or Transaction.SaveAndApply ? 1 : 0), store.LastIndex);
        Assert.True(damage.Count > 0 || store.Digest == _lastDigest, "The state is that of a store in which nothing has failed.");
    }

    private void Run(SteppedStore store, Transaction kind)
    {
        var last = _entries[^1];
        switch (kind)
        {
            case Transaction.Save:
                store.Save([last, Noop(2, last.Index + 1)], new HardState(new(2), VotedFor: null), removeFrom: last.Index);
                break;
            case Transaction.Apply:
                store.Apply(last.Index);
                break;
            case Transaction.SaveAndApply:
                store.Save([Noop(1, last.Index + 1)], applyThrough: last.Index);
                break;
            case Transaction.RaiseLevel:
                store.Apply(2);
                break;
            default:
                Maintain(store);
                break;
        }
    }

    private void Maintain(SteppedStore store)
    {
        var repairs = store.Store.Repairs;
        repairs.DropHistory("things", through: 5);
        repairs.ReplaceEntry(_entries[_applied - 1]);
        _ = repairs.SaveKeys();
        repairs.RebuildIndex(2);
        store.Store.Trim(10);
        while ((store.Store.Maintenance.IsDue || !store.Store.Flow.AdmitsMaintenance) && store.Store.Connection.Failure is null)
        {
            store.Store.Maintenance.Step();
            store.Store.Flow.Continue();
        }
    }
}
