using System.Reflection;
using Microsoft.Extensions.Logging;
using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Reading;

/// <summary><c>SEED</c> and <c>ROUNDS</c> choose other and more classes.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class ReadingProperties(ServedCluster cluster)
{
    private readonly HashSet<(bool Preserves, Outcome Outcome)> _seen = [];

    private enum Outcome
    {
        Kept,
        Refused,
        ChangedWithWarning,
    }

    [Fact]
    public async Task No_stored_value_changes_with_the_option_and_none_changes_in_silence_without_it()
    {
        var generator = new ClassGenerator(new Random(Setting("SEED")));
        while (generator.Classes.Count < 80 * Setting("ROUNDS"))
        {
            generator.Add();
        }

        var assembly = generator.Compile();
        var check = typeof(ReadingProperties).GetMethod(nameof(Check), BindingFlags.Instance | BindingFlags.NonPublic)!;
        foreach (var generated in generator.Classes)
        {
            var ofType = check.MakeGenericMethod(assembly.GetType(generated.Name)!).CreateDelegate<Func<GeneratedClass, bool, Task>>(this);
            await ofType(generated, true);
            await ofType(generated, false);
        }

        Assert.Equal(5, _seen.Count); // all but a change with the option
    }

    private static int Setting(string name) => int.Parse(Environment.GetEnvironmentVariable(name) ?? "1", CultureInfo.InvariantCulture);

    /// <summary>Returns the names on the path to each value that differs.</summary>
    private static IEnumerable<string[]> FindChanges(JsonNode? before, JsonNode? after, string[] path) => (before, after) switch
    {
        _ when JsonNode.DeepEquals(before, after) => [],
        (JsonObject one, JsonObject other) when one.Count == other.Count =>
            one.SelectMany(field => FindChanges(field.Value, other[field.Key], [.. path, field.Key])),
        (JsonArray one, JsonArray other) when one.Count == other.Count =>
            one.Zip(other).SelectMany(pair => FindChanges(pair.First, pair.Second, path)),
        _ => [path],
    };

    private async Task Check<T>(GeneratedClass generated, bool preserves)
        where T : notnull
    {
        using var logs = new RecordingLogs();
        using var loggers = LoggerFactory.Create(logging => logging.AddProvider(logs));
        var options = new ReplicaStoreOptions { Nodes = string.Join(',', cluster.Urls), Timeout = Eventually.Limit };
        options.PreserveStoredValues = preserves;
        using var store = new ReplicaStore(options, logger: loggers.CreateLogger<ReplicaStore>());
        var typed = store.Collection<T>("generated-classes");
        foreach (var write in new[] { GetAndPut, Update })
        {
            await typed.PutAsync("1", (T)typeof(T).GetMethod("Create")!.Invoke(null, null)!, cancellationToken: Cancelled);
            var expected = await Stored();

            var error = await Record.ExceptionAsync(write);

            expected["visits"] = error is null ? 1 : 0;
            var after = await Stored();
            var changes = FindChanges(expected, after, []).ToList();
            var details = $"preserves: {preserves}\n{generated.Source}{expected.ToJsonString()}\n{after.ToJsonString()}\n{error}";
            Assert.True(error is null or UnreadableDocumentException or InvalidOperationException, details);
            Assert.True(error is null || !(preserves && generated.IsReadable), details);
            Assert.True(changes is [] || (error is null && !preserves && changes.TrueForAll(IsReported)), details + logs.Text);
            var ofSuccess = changes is [] ? Outcome.Kept : Outcome.ChangedWithWarning;
            _seen.Add((preserves, error is null ? ofSuccess : Outcome.Refused));
        }

        bool IsReported(string[] path) => path.Any(name => logs.Text.Contains($".{name}\"", StringComparison.OrdinalIgnoreCase));

        async Task<JsonObject> Stored() => (await store.Collection<JsonObject>(typed.Name).GetAsync("1", default, Cancelled))!.Value;

        async Task GetAndPut()
        {
            var read = await typed.GetAsync("1", default, Cancelled);
            await typed.PutAsync("1", Visit(read!.Value), cancellationToken: Cancelled);
        }

        Task Update() => typed.UpdateAsync("1", Visit, Cancelled);

        static T Visit(T document)
        {
            typeof(T).GetProperty("Visits")!.SetValue(document, 1);
            return document;
        }
    }
}
