using RestReplicas.Storage.Constraints;

namespace RestReplicas.Tests.Storage.Constraints;

public class ConstraintSetTests
{
    private static readonly ConstraintRow Index = Row("a", number: 1, ConstraintState.Checking);
    private static readonly ConstraintRow Schema = Index with { Name = ConstraintChange.SchemaId, Version = new(new Term(1), 2) };

    [Theory]
    [InlineData(ConstraintState.Checking, true, 1)]
    [InlineData(ConstraintState.Ready, true, 0)]
    [InlineData(ConstraintState.Failed, false, 0)]
    public void A_unique_index_is_enforced_until_it_fails_or_is_deleted(ConstraintState state, bool isEnforced, int checking)
    {
        var set = ConstraintSet.Of([Index, Schema]).With(Index with { State = state });

        Assert.Equal((isEnforced, checking), (set.IsEnforced(Index.Number), set.Checking.Count()));
        Assert.False(set.IsEnforced(Schema.Number));
        Assert.False(set.Without(Index).IsEnforced(Index.Number));
        Assert.Empty(set.Without(Index).Checking);
    }

    [Fact]
    public void Schemas_and_new_indexes_cause_no_search_for_abandoned_entries()
    {
        var set = ConstraintSet.Of([Index]);

        var later = set.With(Schema).Without(Schema).With(Index with { State = ConstraintState.Ready });

        Assert.Same(set.Epoch, later.With(Row("b", number: 3, ConstraintState.Checking)).Epoch);
    }

    [Fact]
    public void A_new_epoch_begins_when_an_index_ends_or_the_constraints_are_read_again()
    {
        var set = ConstraintSet.Of([Index]);

        Assert.NotSame(set.Epoch, set.Without(Index).Epoch);
        Assert.NotSame(set.Epoch, set.With(Row("b", number: 3, ConstraintState.Failed)).Epoch);
        Assert.NotSame(set.Epoch, ConstraintSet.Of([Index]).Epoch);
    }

    private static ConstraintRow Row(string collection, long number, ConstraintState state) =>
        new(collection, "n", new Position(new Term(1), number), UpdatedAt: 0, [.. "n\n\n"u8], state);
}
