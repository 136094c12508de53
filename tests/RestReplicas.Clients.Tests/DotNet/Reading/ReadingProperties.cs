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
        await CheckClasses(nameof(CheckWrites));

        Assert.Equal(5, _seen.Count); // all but a change with the option
    }

    /// <summary>A property that the default does not read cannot fail. Its value is reported as dropped, or changed.</summary>
    [Fact]
    public async Task A_stored_value_that_does_not_fit_makes_the_document_unreadable_with_and_without_the_option()
    {
        await CheckClasses(nameof(CheckMisfits));

        Assert.Equal([(false, Outcome.Refused), (false, Outcome.ChangedWithWarning), (true, Outcome.Refused)], _seen.Order());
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

    private static bool IsReported(string[] path, RecordingLogs logs) =>
        path.Any(name => logs.Text.Contains($".{name}\"", StringComparison.OrdinalIgnoreCase));

    private static T Create<T>() => (T)typeof(T).GetMethod("Create")!.Invoke(null, null)!;

    private static void Replace(JsonNode owner, string[] path, JsonNode? value)
    {
        switch (owner, path)
        {
            case (JsonArray array, [var index]):
                array[int.Parse(index, CultureInfo.InvariantCulture)] = value;
                break;
            case (_, [var name]):
                owner[name] = value;
                break;
            default:
                Replace(owner is JsonArray ? owner[int.Parse(path[0], CultureInfo.InvariantCulture)]! : owner[path[0]]!, path[1..], value);
                break;
        }
    }

    /// <param name="method">A generic method of this class.</param>
    private async Task CheckClasses(string method)
    {
        var generator = new ClassGenerator(new Random(Setting("SEED")));
        while (generator.Classes.Count < 80 * Setting("ROUNDS"))
        {
            generator.Add();
        }

        var assembly = generator.Compile();
        var check = typeof(ReadingProperties).GetMethod(method, BindingFlags.Instance | BindingFlags.NonPublic)!;
        foreach (var generated in generator.Classes)
        {
            var ofType = check.MakeGenericMethod(assembly.GetType(generated.Name)!).CreateDelegate<Func<GeneratedClass, bool, Task>>(this);
            await ofType(generated, true);
            await ofType(generated, false);
        }
    }

    /// <summary>Reads from scripted nodes, because there are hundreds of documents.</summary>
    private async Task CheckMisfits<T>(GeneratedClass generated, bool preserves)
        where T : notnull
    {
        var stored = "";
        using var logs = new RecordingLogs();
        using var loggers = LoggerFactory.Create(logging => logging.AddProvider(logs));
        var nodes = new ScriptedNodes(_ => ScriptedNodes.Answer(HttpStatusCode.OK, stored));
        nodes.Options.Nodes = "http://n1";
        nodes.Options.PreserveStoredValues = preserves;
        using var http = new HttpClient(nodes);
        using var store = new ReplicaStore(nodes.Options, http, loggers.CreateLogger<ReplicaStore>());
        foreach (var misfit in generated.Misfits)
        {
            var document = JsonSerializer.SerializeToNode(Create<T>(), nodes.Options.SerializerOptions)!;
            Replace(document, misfit.Path, JsonNode.Parse(misfit.Json));
            stored = document.ToJsonString();

            var error = await Record.ExceptionAsync(() => store.Collection<T>("misfits").GetAsync("1", default, Cancelled));

            var details = $"preserves: {preserves}, at {string.Join('.', misfit.Path)}\n{generated.Source}{stored}\n{error}{logs.Text}";
            var mayBeUnread = !preserves && !misfit.IsReadByDefault;
            Assert.True(error is UnreadableDocumentException || (error is null && mayBeUnread && IsReported(misfit.Path, logs)), details);
            _seen.Add((preserves, error is null ? Outcome.ChangedWithWarning : Outcome.Refused));
        }
    }

    private async Task CheckWrites<T>(GeneratedClass generated, bool preserves)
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
            await typed.PutAsync("1", Create<T>(), cancellationToken: Cancelled);
            var expected = await Stored();

            var error = await Record.ExceptionAsync(write);

            expected["visits"] = error is null ? 1 : 0;
            var after = await Stored();
            var changes = FindChanges(expected, after, []).ToList();
            var details = $"preserves: {preserves}\n{generated.Source}{expected.ToJsonString()}\n{after.ToJsonString()}\n{error}";
            Assert.True(error is null or UnreadableDocumentException or InvalidOperationException, details);
            Assert.True(error is null || !(preserves && generated.IsReadable), details);
            var areReported = changes.TrueForAll(path => IsReported(path, logs));
            Assert.True(changes is [] || (error is null && !preserves && areReported), details + logs.Text);
            var ofSuccess = changes is [] ? Outcome.Kept : Outcome.ChangedWithWarning;
            _seen.Add((preserves, error is null ? ofSuccess : Outcome.Refused));
        }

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
