using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Constraints;

/// <summary>
/// Enforces unique indexes by the table <c>claims</c> (PROTOCOL.md, Constraints). Each claim of an enforced index names a stored document
/// that has the value. Used inside transactions of the writer thread.
/// </summary>
internal sealed class ClaimTable(SqliteConnection connection, RunningDigest digest, ConstraintTable constraints, RemovalTable removals)
{
    /// <summary>The number of claims that <see cref="ConstraintChange.RemoveClaims"/> removes. This is a rule of applying.</summary>
    private const int ClaimsPerStep = 1000;

    public HolderFinder NewFinder() => new(connection, removals.Hidden);

    /// <summary>
    /// Claims and releases the values of the documents that a command writes and deletes. Returns a refusal instead, and changes nothing,
    /// if they would break a unique index. The command's other checks must have passed, and its changes must follow.
    /// </summary>
    /// <param name="found">The stored row of each change's document.</param>
    public Outcome? Claim(Command command, DocumentRow.Header?[] found)
    {
        if (constraints.Constraints.IsEmpty)
        {
            return null;
        }

        var claimants = new List<Claimant>();
        var numbers = new List<int>();
        var values = 0;
        for (var i = 0; i < command.Changes.Count; i++)
        {
            if (ClaimantOf(command.Changes[i]) is not { } claimant)
            {
                continue;
            }

            values += claimant.Claims.Count;
            if (claimant.Overfull is not null || values > UniqueDefinition.MaxValuesInEntry)
            {
                return new Outcome.TooManyValues(i, claimant.Overfull ?? claimant.Claims[^1].Index);
            }

            claimants.Add(claimant);
            numbers.Add(i);
        }

        var holders = NewFinder();
        if (Conflict.FirstOf(claimants, holders) is var (refused, conflict))
        {
            return new Outcome.NotUnique(numbers[claimants.IndexOf(refused)], conflict.Index, conflict.Holder!);
        }

        var former = new List<(Claimant Claimant, Claim Claim)>();
        foreach (var (claimant, number) in claimants.Zip(numbers))
        {
            if (found[number] is { } stored && !HasOnlyWhatItHad(claimant, holders))
            {
                former.AddRange(StoredClaims(claimant, stored.Number).Select(claim => (claimant, claim)));
            }

            // The leader limits the steps of a bulk change itself, and could not act on a refusal.
            if (former.Count > UniqueDefinition.MaxFormerValuesInEntry && command.Kind != CommandKind.BulkChange)
            {
                return new Outcome.TooManyValues(number, constraints.Constraints[claimant.Collection].Enforced[0].Row.Name);
            }
        }

        claimants.ForEach(claimant => Take(claimant, holders));
        former.ForEach(each => Release(each.Claimant, each.Claim));
        return null;
    }

    /// <summary>Whether the unique index is ready, and no document holds the value.</summary>
    public bool IsFree(Change change, Condition.Unclaimed value)
    {
        var index = constraints.Constraints[change.Collection].Indexes.FirstOrDefault(each => each.Row.Number == value.Constraint);
        var claim = new Claim(value.Constraint, UniqueKey.Read(value.Key.Span));
        return index?.Row.State == ConstraintState.Ready && NewFinder().HolderOf(change.Collection, claim) is null;
    }

    /// <summary>Gives a document its values. No other document may hold them.</summary>
    /// <param name="holders">A finder that has read the claims before they were changed.</param>
    public void Take(Claimant claimant, HolderFinder holders)
    {
        foreach (var (claim, _) in claimant.Claims)
        {
            var old = holders.RowOf(claim);
            if (old?.Id == claimant.Id)
            {
                continue;
            }

            if (old is not null)
            {
                Delete(old);
            }

            var key = claim.Key.ToBytes();
            var hash = RowHash.OfClaim(claim.Constraint, key, claimant.Id);
            using var insert = connection.Rent("INSERT INTO claims (rule, key, id, hash) VALUES (?1, ?2, ?3, ?4)");
            insert.Bind(1, claim.Constraint).Bind(2, key).Bind(3, claimant.Id).Bind(4, hash).Run();
            digest.Add(DigestTable.Claims, insert.LastInserted, hash);
        }
    }

    /// <summary>Releases the values of a hidden document whose row is about to be removed.</summary>
    public void ReleaseAll(string collection, string id, long row)
    {
        if (!constraints.Constraints[collection].Enforced.IsEmpty)
        {
            var claimant = new Claimant(collection, id);
            StoredClaims(claimant, row).ForEach(claim => Release(claimant, claim));
        }
    }

    public Outcome Apply(ConstraintChange.RemoveClaims removal)
    {
        var rows = new List<ClaimRow>();
        using (var query = connection.Rent($"{ClaimRow.Query} WHERE rule = ?1 ORDER BY key"))
        {
            query.Bind(1, removal.Constraint);
            var most = constraints.Constraints.IsEnforced(removal.Constraint) ? 0 : ClaimsPerStep;
            while (rows.Count < most && query.Step())
            {
                rows.Add(ClaimRow.Read(query));
            }
        }

        rows.ForEach(Delete);
        return new Outcome.Done([ChangeResult.Checked], [removal.Id]);
    }

    /// <summary>Returns null if the change does not concern a unique index.</summary>
    private Claimant? ClaimantOf(Change change) => (change, constraints.Constraints[change.Collection].Enforced) switch
    {
        (_, []) => null,
        (Change.Put put, var indexes) => Claimant.Of(put.Collection, put.Id, put.Body.Span, indexes.AsSpan()),
        (Change.Delete, _) => new Claimant(change.Collection, change.Id),
        _ => null,
    };

    /// <summary>Whether a document keeps its one value in each index, so that its stored row need not be read.</summary>
    private bool HasOnlyWhatItHad(Claimant claimant, HolderFinder holders)
    {
        var indexes = constraints.Constraints[claimant.Collection].Enforced;
        return claimant.Claims.Count == indexes.Length
            && !indexes.Any(index => index.Definition.Paths.HasEach)
            && claimant.Claims.All(each => holders.RowOf(each.Claim)?.Id == claimant.Id);
    }

    /// <summary>Returns the values of a document's stored row.</summary>
    private List<Claim> StoredClaims(Claimant claimant, long number)
    {
        using var finder = new RowFinder(connection, readsHistory: false);
        var row = finder.Read(RowAddress.OfPresent(number));
        row.Verify(claimant.Collection, row.ToListed(claimant.Id));
        var claims = new List<Claim>();
        foreach (var (constraint, definition) in constraints.Constraints[claimant.Collection].Enforced)
        {
            claims.AddRange(definition.KeysOf(row.Body)?.Select(key => new Claim(constraint.Number, key)) ?? []);
        }

        return claims;
    }

    /// <summary>Releases a value of a document's stored row, unless the document keeps it, or another one has taken it.</summary>
    private void Release(Claimant claimant, Claim claim)
    {
        if (!claimant.Wants(claim) && ClaimRow.Find(connection, claim) is { } held && held.Id == claimant.Id)
        {
            Delete(held);
        }
    }

    private void Delete(ClaimRow row)
    {
        using var delete = connection.Rent("DELETE FROM claims WHERE number = ?1");
        delete.Bind(1, row.Number).Run();
        digest.Remove(DigestTable.Claims, row.Number, row.Hash);
    }
}
