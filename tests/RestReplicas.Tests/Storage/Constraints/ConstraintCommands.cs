using RestReplicas.Storage.Snapshots;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Tests.Storage.Constraints;

/// <summary>Commands for the rules of the collection <c>things</c>.</summary>
internal static class ConstraintCommands
{
    public static Command CommandOf(params Change[] changes) => new(Key: null, changes);

    /// <summary>Defines the unique index <c>one</c>.</summary>
    public static Command Unique(string path = "n") => CommandOf(new ConstraintChange.PutUniqueIndex("things", "one", $"{path}\n\n"));

    public static Command UniqueIndexBuildStep(long rule) => CommandOf(new ConstraintChange.CheckUniqueIndex("things", "one", rule));

    public static Command Schema(string json = "{}") => CommandOf(new ConstraintChange.PutSchema("things", null, Encoding.UTF8.GetBytes(json)));

    public static Change.Put PutOf(string id, object n) => new("things", id, null, Encoding.UTF8.GetBytes($$"""{"n":{{n}}}"""));

    public static Command PutN(string id, object n) => CommandOf(PutOf(id, n));

    /// <summary>Writes the documents d000, d001 and so on.</summary>
    public static Command PutDocuments(int count, Func<int, object> n) =>
        CommandOf([.. Enumerable.Range(0, count).Select(i => PutOf($"d{i:D3}", n(i)))]);

    public static long LastIndex(this StoreWorld world) => world.Applied[^1].Position.Index;

    public static long CountUniqueEntries(this StoreWorld world) => world.Query("SELECT count(*) FROM claims").Single();

    /// <summary>Throws unless all rows match their hashes, and these add up to the digest.</summary>
    public static void CheckRows(this StoreWorld world)
    {
        using var connection = SqliteConnections.OpenReader(world.Data.Database);
        SnapshotFile.CheckRows(connection);
    }
}
