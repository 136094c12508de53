using System.Linq.Expressions;
using System.Security.Cryptography;
using RestReplicas.Client;
using RestReplicas.Client.Indexes;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>Stored indexes depend on each byte that the client writes for a lambda.</summary>
[Tier(Tier.Full)]
public sealed class UrlFormTests
{
    /// <remarks>The hashes are those of release 1.0.2555. To find a difference, print the lines before and after your change.</remarks>
    [Theory]
    [InlineData(JsonIgnoreCondition.Never, "CFE102D35C604221")]
    [InlineData(JsonIgnoreCondition.WhenWritingNull, "65A7E2E68FA7F954")]
    [InlineData(JsonIgnoreCondition.WhenWritingDefault, "37F5853494BE428D")]
    public void Generated_unique_indexes_are_written_as_by_the_released_client(JsonIgnoreCondition omitted, string hash)
    {
        var options = new ReplicaStoreOptions { Nodes = "http://n1", SerializerOptions = { DefaultIgnoreCondition = omitted } };
        using var store = new ReplicaStore(options);
        var articles = store.Collection<Article>("articles");
        var draw = new RandomValues(new Random(1));
        var trees = Enumerable.Range(0, 1000).Select(_ => new Predicates(draw).Tree(draw.Of(Leaves(draw))));

        var lines = string.Join('\n', trees.Select(tree => LineOf(articles, tree)));

        Assert.Equal(hash, Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(lines)))[..16]);
    }

    private static string LineOf(ReplicaCollection<Article> articles, Expression<Func<Article, bool>> predicate)
    {
        var index = IndexBody.Of(articles.Format.Document, [(Article a) => a.Key], isUnique: true, ignoresCase: false, predicate);
        return index.Json;
    }

    /// <summary>Returns sets of related conditions, so that a tree often has some that can be merged.</summary>
    private static Expression<Func<Article, bool>>[][] Leaves(RandomValues draw)
    {
        var text = draw.Text();
        var number = draw.Number();
        var many = Enumerable.Range(1, 150).ToList();
        return
        [
            [a => a.Name == text, a => a.Name == "b", a => a.Odd == text, a => a.Odd == "b"],
            [a => a.Note != null, a => a.Note == text, a => a.Note!.StartsWith('a'), a => a.Note!.Contains('a'), a => a.Name.Contains('a')],
            [a => a.Limit == number, a => many.Contains(a.Limit), a => many.Contains(a.Shelf), a => a.Rank > number, a => a.Rank == null],
            [a => a.IsActive, a => a.IsChecked == true, a => a.Stage == Stage.Open, a => a.NamedStage == Stage.Paid],
            [a => a.Maker != null, a => a.Maker!.HomeTown == text, a => a.Maker!.Founded == number],
            [a => a.Tags != null, a => a.Tags.Contains(text), a => a.Tags.Contains("b"), a => a.Stock.ContainsKey("a.b")],
            [a => a.Shape is Circle, a => a.Shape is Ring, a => a.Shape is Square, a => a.Shape == null],
        ];
    }
}
