using RestReplicas.Tests.ReferenceModel.Generated;
using RestReplicas.Tests.ReferenceModel.Naive;

namespace RestReplicas.Tests.Api.Queries;

/// <summary>Compares JSON filters and updates with a real MongoDB. tests/e2e/suites/mongodb.sh installs it, and runs these tests.</summary>
public sealed class MongoDbTests : FolderTest
{
    private const int Seeds = 20;
    private const int FiltersPerSeed = 1000;
    private const int Documents = 150;

    private static readonly NaiveFilter WithNumbersAsNames = new(numbersAreAlsoNames: true);

    private delegate Task<List<string>> Finder(string filter);

    [Fact, Tier(Tier.Extended)]
    public Task The_naive_evaluator_selects_the_same_documents_as_MongoDB() => CompareWithMongoDb((_, documents) =>
        Task.FromResult<Finder>(filter => Task.FromResult(NaiveFilter.Ours.Select(documents, filter).ConvertAll(found => found.Id))));

    /// <summary>The seeds take turns among the kinds of indexes.</summary>
    [Fact, Tier(Tier.Extended)]
    public async Task A_node_selects_the_same_documents_as_MongoDB()
    {
        var node = Own(await WebNode.StartAlone(Folder));
        await CompareWithMongoDb(async (seed, documents) =>
        {
            var collection = Own(new SampleCollection(node.Url, $"seed{seed}"));
            await collection.Write(documents);
            await collection.Define(IndexesOf(seed).Definitions);
            return collection.Find;
        });
    }

    [Fact, Tier(Tier.Extended)]
    public async Task Updates_and_upserts_give_the_same_documents_as_in_MongoDB()
    {
        var mongo = Own(await MongoDbServer.Start(Folder));
        var differences = new Differences();
        foreach (var sample in UpdateGenerator.Cases(Seeds, isPortable: true).Where(sample => !IsRefusedInAnotherOrder(sample)))
        {
            var expected = UpdateCase.Describe(await mongo.Update(sample));
            differences.Compare($"{sample}", expected, UpdateCase.Describe(sample.ByService()));
            differences.Compare($"The naive model: {sample}", expected, UpdateCase.Describe(sample.ByModel()));
        }

        differences.AssertNone();
    }

    /// <summary>Whether these mistakes are noticed depends on the order of the work: $ behind a filter, and renaming an element.</summary>
    private static bool IsRefusedInAnotherOrder(UpdateCase sample) =>
        Regex.IsMatch($"{sample}", """\$\[\w\][^"]*\.\$[".]|"\$rename":\{[^}]*\.\d""");

    private static IndexSet IndexesOf(int seed) => IndexSet.All[seed % IndexSet.All.Length];

    /// <param name="store">Stores the documents of a seed, and returns what finds their ids.</param>
    private async Task CompareWithMongoDb(Func<int, List<SampleDocument>, Task<Finder>> store)
    {
        var mongo = Own(await MongoDbServer.Start(Folder));
        var differences = new Differences();
        var exempted = 0L;
        foreach (var seed in Dice.Seeds(Seeds))
        {
            var dice = new Dice(seed);
            var documents = new DocumentGenerator(dice, isPortable: true).Documents(Documents);
            var filters = new FilterGenerator(dice, documents, isPortable: true) { Indexes = IndexesOf(seed).Paths };
            var find = await store(seed, documents);
            await mongo.Store(documents);
            for (var i = 0; i < FiltersPerSeed; i++)
            {
                var filter = filters.Filter();
                var exempt = DecidedByNumbersAsNames(documents, filter);
                exempted += exempt.Count;
                var expected = (await mongo.Find(filter)).Where(id => !exempt.Contains(id));
                var actual = (await find(filter)).Where(id => !exempt.Contains(id));
                differences.CompareIds($"SEED={seed} {filter}", expected, actual, documents);
            }
        }

        differences.AssertNone();
        Assert.InRange(exempted, 0, (long)Dice.Seeds(Seeds).Count() * FiltersPerSeed * Documents / 100);
    }

    /// <summary>In an array, a number in a path is only a position. Returns the documents for which that difference matters.</summary>
    private static HashSet<string> DecidedByNumbersAsNames(List<SampleDocument> documents, string filter)
    {
        var ids = NaiveFilter.Ours.Select(documents, filter).Select(document => document.Id).ToHashSet();
        ids.SymmetricExceptWith(WithNumbersAsNames.Select(documents, filter).Select(document => document.Id));
        return ids;
    }
}
