using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>A query deletes what its expression selects, and asks for a confirmation if that may be everything.</summary>
[Collection(OutsideClients.Name)]
public sealed class QueryDeletionTests(ServedCluster cluster) : TypedCallTest(cluster)
{
    [Fact]
    public async Task A_query_deletes_only_the_documents_that_match()
    {
        var articles = await Fill("typed-delete", [.. Enumerable.Range(0, 250).Select(number => new Article { Limit = number })]);
        int[] none = [];

        Assert.Equal(0, await articles.Where(a => none.Contains(a.Limit)).DeleteAsync(cancellationToken: Cancelled));
        Assert.Equal(246, await articles.Where(a => a.Limit >= 3 && a.Limit != 7).DeleteAsync(cancellationToken: Cancelled));

        Assert.Equal([0, 1, 2, 7], await articles.OrderBy(a => a.Limit).Select(a => a.Value.Limit).ToListAsync(Cancelled));
    }

    [Fact]
    public async Task DeleteAsync_refuses_a_query_that_may_match_every_document_unless_the_caller_opts_in_to_deleting_all()
    {
        var articles = await Fill("typed-all", new() { Limit = 1 }, new() { Limit = 2 }, new() { Limit = 3 });
        string? search = null;
        var unfiltered = articles.Where(a => search == null || a.Name == search);
        var withoutNote = articles.Where(a => a.Note == null && a.Limit == 1);
        var past = withoutNote.WithConsistency(ReadConsistency.AsOf(DateTimeOffset.UtcNow));

        await Assert.ThrowsAsync<InvalidOperationException>(() => unfiltered.DeleteAsync(cancellationToken: Cancelled));
        await Assert.ThrowsAsync<InvalidOperationException>(() => past.DeleteAsync(all: true, cancellationToken: Cancelled));
        await Assert.ThrowsAsync<ReplicaStoreException>(() => Delete(articles.Where(a => a.Note == null)));
        await Assert.ThrowsAsync<ReplicaStoreException>(() => Delete(withoutNote.Where($"misspelled[ne]=1")));
        Assert.Equal(3, await unfiltered.CountAsync(Cancelled));

        Assert.Equal(1, await withoutNote.DeleteAsync(all: true, cancellationToken: Cancelled));
        Assert.Equal(1, await articles.Where(a => a.Limit == 2).DeleteAsync(all: true, cancellationToken: Cancelled));
        Assert.Equal(1, await unfiltered.DeleteAsync(all: true, cancellationToken: Cancelled));
        Assert.Equal(0, await Delete(articles.Where(a => a.Note == null)));
    }

    [Fact]
    public async Task DeleteAsync_refuses_a_filter_on_only_an_empty_substring_unless_the_caller_opts_in_to_deleting_all()
    {
        var articles = await Fill("typed-empty-text", new() { Limit = 1, Note = "a" }, new() { Limit = 2, Note = "b" }, new());
        var text = "";
        var withNote = articles.Where(a => a.Note != null && a.Note.StartsWith(text, StringComparison.Ordinal));

        await Assert.ThrowsAsync<InvalidOperationException>(() => Delete(withNote));
        await Assert.ThrowsAsync<InvalidOperationException>(() => Delete(withNote.Where(a => !string.IsNullOrEmpty(a.Note))));
        await Assert.ThrowsAsync<InvalidOperationException>(() => Delete(articles.Where(a => a.Name.Contains(text))));
        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            Delete(articles.Where(a => a.Name.Contains(text) || a.Odd.Contains(text))));

        await Assert.ThrowsAsync<ReplicaStoreException>(() => Delete(withNote.Where(a => a.Rank == null)));

        Assert.Equal(0, await Delete(articles.Where(a => a.Limit == 1 && a.Tags.Any(t => t.StartsWith(text) && t != "x"))));
        Assert.Equal(1, await Delete(withNote.Where(a => a.Limit == 1)));
        Assert.Equal(1, await withNote.DeleteAsync(all: true, cancellationToken: Cancelled));
        Assert.Equal(1, await articles.Query().CountAsync(Cancelled));
    }

    [Fact]
    public async Task DeleteAsync_needs_no_delete_all_opt_in_if_a_missing_field_filter_is_combined_with_a_selective_filter()
    {
        var articles = await Fill(
            "typed-narrow", [.. Enumerable.Range(0, 5).Select(number => new Article { Limit = number, Tags = ["a", "b"] })]);

        Assert.Equal(1, await Delete(articles.Where(a => a.Tags.Count == 2 && a.Limit == 3)));
        Assert.Equal(1, await Delete(articles.Where(a => a.Limit == 1 && a.Sizes.Length == 0)));
        Assert.Equal(1, await Delete(articles.Where($"limit[eq]=2").Where(a => a.Note == null)));
        Assert.Equal(1, await Delete(articles.Where(a => a.Limit != 0 && a.Note == null)));

        Assert.Equal(0, Assert.Single(await articles.Query().ToListAsync(Cancelled)).Value.Limit);
    }

    [Fact]
    public async Task Several_filters_on_the_same_field_or_on_empty_arrays_keep_their_AND_and_OR_semantics()
    {
        var articles = await Fill(
            "typed-combined",
            new() { Name = "a", Tags = ["x"], Sizes = [1] },
            new() { Name = "b", Tags = ["x"] },
            new() { Name = "c" });

        Assert.Equal(2, await articles.Where(a => a.Tags.Count == 0 || a.Sizes.Length == 0).CountAsync(Cancelled));
        Assert.Equal(0, await articles.Where($"name=a").Where(a => a.Name == "b").DeleteAsync(cancellationToken: Cancelled));
        Assert.Equal(0, await articles.Where($"name=a").Where($"name[eq]=b").DeleteAsync(cancellationToken: Cancelled));
        Assert.Equal(1, await articles.Where($"name[in]=a,b").Where(a => a.Name == "b" || a.Name == "c").CountAsync(Cancelled));
        Assert.Equal(0, await articles.Where(a => a.Tags.Any() && a.Tags.Count == 0).CountAsync(Cancelled));
    }

    [Fact]
    public async Task Deleting_where_a_field_differs_from_its_default_value_keeps_documents_that_lack_the_field()
    {
        var articles = await Fill("typed-older", new Article { Name = "a", Limit = 1, Stage = Stage.Paid, Key = Guid.NewGuid() });
        var raw = Store.Collection<JsonElement>("typed-older");
        await raw.PutAsync("older", JsonElement.Parse("""{"name":"a"}"""), cancellationToken: Cancelled);
        var named = articles.Where(a => a.Name == "a");
        Stage[] unpaid = [Stage.Open, Stage.Cancelled];

        Assert.Equal(2, await named.Where(a => a.Limit != 5).CountAsync(Cancelled));
        Assert.Equal(1, await named.Where(a => a.Key != Guid.Empty).CountAsync(Cancelled));
        Assert.Equal(1, await named.Where(a => !unpaid.Contains(a.Stage)).CountAsync(Cancelled));
        Assert.Equal(1, await Delete(named.Where(a => a.Limit != 0)));

        Assert.Equal("older", Assert.Single(await named.ToListAsync(Cancelled)).Id);
    }

    private static Task<long> Delete(ReplicaQuery<Article> query) => query.DeleteAsync(cancellationToken: Cancelled);
}
