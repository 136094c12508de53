using Dapper;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage;

/// <summary>
/// The row of the table "node": this disk's id, cluster, term and vote. From <see cref="ClusterLevel.HashedVotes"/> on, it has a hash.
/// </summary>
internal sealed record NodeRow(string ClusterName, byte[] Disk, byte[]? Cluster, long Term, byte[]? VotedFor, long Replacement)
{
    /// <exception cref="InvalidDataException">
    /// The row does not match its hash. So it is unknown whether and for whom this disk has voted.
    /// </exception>
    public static NodeRow Read(SqliteConnection connection)
    {
        var row = connection.QuerySingle<NodeRow>(
            "SELECT cluster_name AS ClusterName, disk, cluster, term, voted_for AS VotedFor, replacement FROM node");
        if (!FileFormat.Of(connection).HasHashedVotes)
        {
            return row;
        }

        var storedHash = connection.QuerySingle<byte[]?>("SELECT hash FROM node");
        if (storedHash is not null && HashColumn.Decode(storedHash) != row.Hash)
        {
            throw new InvalidDataException("The term and vote of this disk do not match their hash.");
        }

        return row;
    }

    /// <summary>Changes the row inside a transaction.</summary>
    public static void Change(SqliteConnection connection, Func<NodeRow, NodeRow> change)
    {
        var row = change(Read(connection));
        connection.Execute(
            "UPDATE node SET disk = @Disk, cluster = @Cluster, term = @Term, voted_for = @VotedFor, replacement = @Replacement", row);
        if (FileFormat.Of(connection).HasHashedVotes)
        {
            using var update = new SqliteStatement(connection, "UPDATE node SET hash = ?1");
            update.Bind(1, row.Hash).Run();
        }
    }

    public static void SaveHardState(SqliteConnection connection, HardState hard) => Change(connection, node =>
    {
        Ensure.That(node.Term <= hard.Term.Value, "a term never goes back on a disk (invariant 4)");
        return node with { Term = hard.Term.Value, VotedFor = hard.VotedFor?.Value.ToByteArray() };
    });

    private UInt128 Hash => RowHash.OfNode(ClusterName, Disk, Cluster, Term, VotedFor, Replacement);
}
