using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Rules;

namespace RestReplicas.Storage.State;

/// <summary>
/// Defines unique indexes, and claims the values of the documents that are already there, in steps. The limits of a step are rules of
/// applying. Used inside transactions of the writer thread.
/// </summary>
internal sealed class UniqueIndexBuilder(
    SqliteConnection connection, IndexTable indexes, RuleTable rules, ClaimTable claims, RemovalTable removals)
{
    private const int DocumentsPerStep = 200;
    private const int BytesPerStep = 1 << 20;

    /// <summary>The result is <see cref="ChangeResult.Created"/> unless the index was ready before. A failed one is replaced.</summary>
    public Outcome Apply(RuleChange.PutUniqueIndex put, Entry entry)
    {
        var definition = Encoding.UTF8.GetBytes(put.Definition);
        var index = UniqueIndex.Of(new(put.Collection, put.Name, entry.Position, entry.Timestamp, definition, RuleState.Checking));
        var found = rules.Rules[put.Collection].Find(put.Name);
        if (found?.Row.State is RuleState.Ready or RuleState.Checking)
        {
            var result = found.Row.State == RuleState.Ready ? ChangeResult.Replaced : ChangeResult.Created;
            return found.Definition.IsSameAs(index.Definition) ? Done(result, put) : new Outcome.OtherDefinition();
        }

        // Lists use it as a plain index.
        var plain = new Change.PutIndex(put.Collection, put.Name, index.Definition.Paths.Text);
        if (indexes.Apply(plain, entry) is not Outcome.Done and var full)
        {
            return full;
        }

        rules.Put(CheckNext(index));
        return Done(ChangeResult.Created, put);
    }

    public Outcome Apply(RuleChange.CheckUniqueIndex step)
    {
        if (rules.Rules[step.Collection].Find(step.Name) is { Row.State: RuleState.Checking } index && index.Row.Number == step.Rule)
        {
            rules.Put(CheckNext(index));
        }

        return Done(ChangeResult.Checked, step);
    }

    /// <summary>
    /// A plain index never replaces a unique one: a program that defines its indexes at each start must not end the rule.
    /// </summary>
    public Outcome Apply(Change.PutIndex plain, Entry entry) =>
        rules.Rules[plain.Collection].Find(plain.Name) is { } unique && unique.Definition.Paths.Text != plain.Path
            ? new Outcome.OtherDefinition()
            : indexes.Apply(plain, entry);

    private static Outcome.Done Done(ChangeResult result, Change change) => new([result], [change.Id]);

    /// <summary>Claims the values of the next documents, and returns the rule with its progress.</summary>
    private RuleRow CheckNext(UniqueIndex index)
    {
        var rule = index.Row;
        var bytes = 0L;
        var values = 0;
        using var rows = connection.Rent($"SELECT {DocumentRow.Present} FROM documents d WHERE collection = ?1 AND id > ?2 ORDER BY id");
        rows.Bind(1, rule.Collection).Bind(2, rule.Reached);
        for (var read = 0; rows.Step(); read++)
        {
            var isFull = bytes >= BytesPerStep || values + UniqueDefinition.MaxValues > UniqueDefinition.MaxValuesInEntry;
            if (read == DocumentsPerStep || isFull)
            {
                return rule;
            }

            var row = new DocumentRow(rows);
            var document = row.ToListed();
            row.Verify(rule.Collection, document);
            bytes += document.Body.Length;
            rule = rule with { Reached = document.Id };
            if (removals.Hidden.Contains(rule.Collection, document.Version, row.Meta.ExpiresAt))
            {
                continue;
            }

            var claimant = Claimant.Of(rule.Collection, document.Id, document.Body, [index]);
            var holders = claims.NewFinder();
            var conflict = Conflict.FirstOf([claimant], holders)?.Conflict;
            if (conflict is not null || claimant.Overfull is not null)
            {
                return rule with { State = RuleState.Failed, Holder = conflict?.Holder ?? "" };
            }

            claims.Take(claimant, holders);
            values += claimant.Claims.Count;
            rule = rule with { Documents = rule.Documents + 1 };
        }

        return rule with { State = RuleState.Ready, Reached = "" };
    }
}
