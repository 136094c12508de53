using System.Linq.Expressions;
using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>
/// A generated query returns what LINQ returns for the same objects. <c>SEED</c> and <c>ROUNDS</c> choose other and
/// more queries.
/// </summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class QueryProperties(ServedCluster cluster, ITestOutputHelper output)
{
    private static readonly int Seed = Setting("SEED", 1);
    private static readonly int Rounds = Setting("ROUNDS", 1);

    [Theory]
    [InlineData("default")]
    [InlineData("snake-case-without-nulls")]
    [InlineData("pascal-case-without-defaults")]
    [InlineData("numbers-as-texts")]
    [InlineData("source-generated")]
    [InlineData("default", true)]
    [InlineData("source-generated", true)]
    public async Task A_query_returns_the_same_documents_as_LINQ(string format, bool hasOlderDocuments = false)
    {
        CultureInfo.CurrentCulture = format == "default" ? CultureInfo.InvariantCulture : OtherCulture.Create();
        var random = new Random(Seed + format.Length);
        var draw = new RandomValues(random) { HasLocalTimes = format == "source-generated" };
        using var store = new ReplicaStore(OptionsOf(format));
        var name = $"linq-{format}-{hasOlderDocuments}";
        var articles = format == "source-generated" ? store.Collection(name, ArticleJson.Default.Article) : store.Collection<Article>(name);
        var stored = await Fill(store, articles, draw);
        if (hasOlderDocuments)
        {
            await RemoveFields(store, name, draw);
            stored = await articles.Query().ToListAsync(Cancelled);
        }

        // Numbers that are stored as strings have no order, so some comparisons are no leaves in that format.
        var predicates = new Predicates(draw);
        var leaves = Enumerable.Range(0, Rounds).SelectMany(_ => predicates.Simple())
            .Where(leaf => Translate(() => articles.Where(leaf), mayThrow: format == "numbers-as-texts") is not null)
            .ToArray();
        var all = leaves.Concat(Enumerable.Range(0, 60 * Rounds).Select(_ => predicates.Tree(leaves))).ToList();
        var selective = 0;
        foreach (var predicate in all)
        {
            var query = articles.Where(predicate);
            var holds = predicate.Compile();
            var expected = stored.Where(article => holds(article.Value)).ToList();
            await AssertSame(expected, hasOlderDocuments ? query : Sorted(query, expected, draw), $"{predicate}", draw);
            selective += expected.Count > 0 && expected.Count < stored.Count ? 1 : 0;
        }

        output.WriteLine($"{name}: {all.Count} compared, of which {selective} select some documents but not all");
        Assert.True(selective > all.Count / 2, $"Only {selective} of {all.Count} queries say something.");
    }

    private static async Task RemoveFields(ReplicaStore store, string name, RandomValues draw)
    {
        var raw = store.Collection<JsonObject>(name);
        var batch = store.CreateBatch();
        foreach (var document in await raw.Query().ToListAsync(Cancelled))
        {
            draw.RemoveFields(document.Value);
            batch.Put(raw, document.Id, document.Value);
        }

        await batch.ExecuteAsync(cancellationToken: Cancelled);
    }

    private static int Setting(string name, int usual) =>
        Environment.GetEnvironmentVariable(name) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : usual;

    private static ReplicaQuery<Article>? Translate(Func<ReplicaQuery<Article>> translate, bool mayThrow)
    {
        try
        {
            return translate();
        }
        catch (NotSupportedException refusal) when (mayThrow && refusal.Message.StartsWith("The cluster cannot", StringComparison.Ordinal))
        {
            return null;
        }
    }

    /// <summary>Stores articles, and defines some indexes. Returns the articles in the order of their ids.</summary>
    private static async Task<List<Document<Article>>> Fill(ReplicaStore store, ReplicaCollection<Article> articles, RandomValues draw)
    {
        await articles.PutIndexAsync("made", a => a.MadeAt, cancellationToken: Cancelled);
        await articles.PutIndexAsync("note", a => a.Note, cancellationToken: Cancelled);
        await articles.PutIndexAsync("sold", a => a.SoldAt, cancellationToken: Cancelled);
        await articles.PutIndexAsync("skus", a => a.Lines.Select(line => line.Sku), cancellationToken: Cancelled);
        await articles.PutIndexAsync("tags", a => a.Tags, cancellationToken: Cancelled);
        await articles.PutIndexAsync("stage-price", [a => a.Stage, a => a.Price], cancellationToken: Cancelled);
        var stored = Enumerable.Range(10, 40).Select(number => new Document<Article>($"a{number}", draw.Article(), "")).ToList();
        var batch = store.CreateBatch();
        stored.ForEach(article => batch.Put(articles, article.Id, article.Value));
        await batch.ExecuteAsync(cancellationToken: Cancelled);
        return stored;
    }

    /// <summary>Sorts some queries by one or two keys, and the expected documents in the same way.</summary>
    private static ReplicaQuery<Article> Sorted(ReplicaQuery<Article> query, List<Document<Article>> expected, RandomValues draw)
    {
        Expression<Func<Article, object?>>[] keys =
        [
            a => a.Name, a => a.Note, a => a.Odd, a => a.Limit, a => a.Rank, a => a.Serial, a => a.Price, a => a.Discount, a => a.Weight,
            a => a.Ratio, a => a.Grade, a => a.IsActive, a => a.IsChecked, a => a.Stage, a => a.NamedStage, a => a.SoldAt, a => a.Day,
            a => a.Opens, a => a.Warranty, a => a.Key,
        ];
        var values = Comparer<object?>.Create((x, y) =>
            x is string text && y is string other ? string.CompareOrdinal(text, other) : Comparer<object?>.Default.Compare(x, y));
        var sorted = expected.OrderBy(_ => 0);
        var isLastDescending = false;
        foreach (var key in Enumerable.Range(0, draw.Of(0, 0, 1, 2)).Select(_ => draw.Of(keys)).Distinct())
        {
            var isDescending = draw.Truth();
            if (Translate(() => isDescending ? query.ThenByDescending(key) : query.ThenBy(key), mayThrow: true) is { } longer)
            {
                var keyOf = key.Compile(preferInterpretation: true);
                query = longer;
                sorted = sorted.CreateOrderedEnumerable(article => keyOf(article.Value), values, isDescending);
                isLastDescending = isDescending;
            }
        }

        var inOrder = sorted.CreateOrderedEnumerable(article => article.Id, StringComparer.Ordinal, isLastDescending).ToList();
        expected.Clear();
        expected.AddRange(inOrder);
        return query;
    }

    private static async Task AssertSame(List<Document<Article>> expected, ReplicaQuery<Article> query, string predicate, RandomValues draw)
    {
        var context = $"Seed {Seed}: {predicate}, sent as {Uri.UnescapeDataString(query.ToString())}";
        var isPaged = draw.Of(true, false, false, false, false, false);
        var found = isPaged ? await ReadPages(query, draw.Of(9, 20)) : await query.ToListAsync(Cancelled);
        var expectedIds = string.Join(' ', expected.Select(article => article.Id));
        var foundIds = string.Join(' ', found.Select(article => article.Id));
        Assert.True(expectedIds == foundIds, $"{context}\nLINQ:    {expectedIds}\ncluster: {foundIds}");
        if (isPaged)
        {
            Assert.True(expected.Count == await query.CountAsync(Cancelled), $"{context}: the count is not {expected.Count}");
        }
    }

    private static async Task<List<Document<Article>>> ReadPages(ReplicaQuery<Article> query, int size)
    {
        var page = await query.GetPageAsync(size, cancellationToken: Cancelled);
        var documents = page.Items.ToList();
        while (page.ContinuationToken is not null)
        {
            Assert.Equal(size, page.Items.Count);
            page = await query.GetPageAsync(size, page.ContinuationToken, Cancelled);
            documents.AddRange(page.Items);
        }

        return documents;
    }

    private ReplicaStoreOptions OptionsOf(string format)
    {
        var options = new ReplicaStoreOptions { Nodes = string.Join(',', cluster.Urls), Timeout = Eventually.Limit };
        var json = options.SerializerOptions;
        switch (format)
        {
            case "snake-case-without-nulls":
                json.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower;
                json.DictionaryKeyPolicy = JsonNamingPolicy.SnakeCaseLower;
                json.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull;
                json.Converters.Add(new JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseUpper));
                break;
            case "pascal-case-without-defaults":
                json.PropertyNamingPolicy = null;
                json.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault;
                break;
            case "numbers-as-texts":
                json.NumberHandling = JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString;
                break;
        }

        return options;
    }
}
