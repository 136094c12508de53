using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Hashes;

namespace RestReplicas.Storage.Rules;

/// <summary>Writes the table <c>rules</c>, and keeps its content in memory. Used inside transactions of the writer thread.</summary>
internal sealed class RuleTable(SqliteConnection connection, RunningDigest digest)
{
    private RuleSet? _rules;

    /// <summary>The table is read only when needed, because damage to it must not prevent reading the log.</summary>
    public RuleSet Rules => _rules ??= Read();

    /// <summary>Discards what is in memory, after a rollback.</summary>
    public void Reset() => _rules = null;

    /// <summary>Writes a rule, instead of the one with its name.</summary>
    public void Put(RuleRow row)
    {
        Remove(row.Collection, row.Name);
        row.Write(connection);
        digest.Add(DigestTable.Rules, row.Number, row.Hash);
        _rules = Rules.With(row);
    }

    /// <summary>Removes a rule, if there is one with that name.</summary>
    public void Remove(string collection, string name)
    {
        if (RuleRow.Find(connection, collection, name) is not { } row)
        {
            return;
        }

        _rules = Rules.Without(row);
        using var delete = connection.Rent("DELETE FROM rules WHERE number = ?1");
        delete.Bind(1, row.Number).Run();
        digest.Remove(DigestTable.Rules, row.Number, row.Hash);
    }

    /// <summary>Applies <see cref="RuleChange.PutSchema"/> or <see cref="RuleChange.DeleteSchema"/>.</summary>
    public Outcome ChangeSchema(RuleChange change, Entry entry)
    {
        var version = RuleRow.Find(connection, change.Collection, change.Id)?.Version;
        if (!Condition.Holds(change.Condition, version))
        {
            return new Outcome.PreconditionFailed(0, version);
        }

        if (change is RuleChange.PutSchema put)
        {
            Put(new(put.Collection, put.Id, entry.Position, entry.Timestamp, put.Body.ToArray(), RuleState.Ready));
            return new Outcome.Done([version is null ? ChangeResult.Created : ChangeResult.Replaced], [put.Id]);
        }

        Remove(change.Collection, change.Id);
        return version is null ? new Outcome.NotFound(0) : new Outcome.Done([ChangeResult.Deleted], [change.Id]);
    }

    private RuleSet Read()
    {
        var rules = RuleSet.None;
        if (Schema.LevelOf(connection) < ClusterLevel.Rules)
        {
            return rules;
        }

        using var rows = connection.Rent(RuleRow.Query);
        while (rows.Step())
        {
            rules = rules.With(RuleRow.Read(rows));
        }

        return rules;
    }
}
