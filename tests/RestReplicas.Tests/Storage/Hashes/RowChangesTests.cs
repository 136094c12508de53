using RestReplicas.Storage.Hashes;

namespace RestReplicas.Tests.Storage.Hashes;

/// <summary>What the state check adds to what it has read. One change too many or too few, and a sound disk counts as damaged.</summary>
public class RowChangesTests
{
    private readonly RowChanges _changes = new();

    public RowChangesTests() => _changes.IsReading = true;

    [Fact]
    public void Each_change_is_counted_once_and_not_before_its_entry_can_be_read()
    {
        Add(1, 2, 2, 3);

        Assert.Equal([1, 2, 2], Taken(through: 2));
        Assert.Empty(Taken(through: 2)!);
        Assert.Equal([3], Taken(through: 9));
    }

    /// <summary>They follow again, with hashes of their own.</summary>
    [Fact]
    public void Changes_that_were_rolled_back_do_not_count()
    {
        Add(1, 2, 3);

        _changes.Withdraw(after: 1);
        Add(2);

        Assert.Equal([1, 2], Taken(through: 9));
    }

    [Fact]
    public void Where_changes_are_missing_a_pass_begins_again_once_it_can_read_them_all()
    {
        for (var i = 0; i < RowChanges.Max; i++)
        {
            Add(1);
        }

        Add(2);
        Add(2, 3);

        Assert.Null(Taken(through: 1));
        Assert.Null(Taken(through: 2));
        Assert.Equal([3], Taken(through: 3));
    }

    [Fact]
    public void Between_passes_nothing_is_kept()
    {
        _changes.IsReading = false;
        Add(1, 2);
        _changes.IsReading = true;

        Assert.Null(Taken(through: 2));
        Assert.Empty(Taken(through: 2)!);
    }

    private void Add(params long[] entries)
    {
        foreach (var index in entries)
        {
            _changes.Add(new(index, DigestTable.Documents, Row: 1, Hash: 1));
        }
    }

    private List<long>? Taken(long through) => _changes.Take(through)?.ConvertAll(change => change.Index);
}
