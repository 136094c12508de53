using System.Reflection;
using Microsoft.CodeAnalysis;
using RestReplicas.Client;
using RestReplicas.Clients.Tests.DotNet.Queries;

namespace RestReplicas.Clients.Tests.DotNet.Reading;

/// <summary><c>SEED</c> and <c>ROUNDS</c> choose other and more types.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class RoundTripProperties(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    private static readonly int Seed = Setting("SEED");

    [Theory]
    [InlineData(OptimizationLevel.Debug, JsonIgnoreCondition.Never)]
    [InlineData(OptimizationLevel.Release, JsonIgnoreCondition.WhenWritingDefault)]
    public async Task What_is_put_comes_back_equal_or_the_client_throws_before_it_writes(OptimizationLevel build, JsonIgnoreCondition omits)
    {
        var generator = new ClassGenerator(new Random((Seed * 2) + (int)build));
        while (generator.Classes.Count < 150 * Setting("ROUNDS"))
        {
            generator.Add();
        }

        var assembly = generator.Compile(build);
        var options = new ReplicaStoreOptions { Nodes = Nodes, Timeout = Eventually.Limit };
        options.SerializerOptions.DefaultIgnoreCondition = omits;
        using var store = new ReplicaStore(options);
        var check = typeof(RoundTripProperties).GetMethod(nameof(IsStored), BindingFlags.Instance | BindingFlags.NonPublic)!;
        var stored = 0;
        foreach (var generated in generator.Classes)
        {
            var call = (Task<bool>)check.MakeGenericMethod(assembly.GetType(generated.Name)!).Invoke(this, [store, generated])!;
            stored += await call ? 1 : 0;
        }

        Assert.InRange(100 * stored / generator.Classes.Count, 30, 90);
    }

    private static int Setting(string name) => int.Parse(Environment.GetEnvironmentVariable(name) ?? "1", CultureInfo.InvariantCulture);

    private async Task<bool> IsStored<T>(ReplicaStore store, GeneratedClass generated)
        where T : notnull
    {
        var original = (T)typeof(T).GetMethod("Create")!.Invoke(null, null)!;
        var typed = store.Collection<T>(Name);
        var id = generated.Name;
        var put = StateText.Describe(original);

        var error = await Record.ExceptionAsync(() => typed.PutAsync(id, original, cancellationToken: Cancelled));

        var stored = (await Raw.GetAsync(id, default, Cancelled))?.Value.GetRawText();
        var details = $"SEED={Seed}\n{generated.Source}{stored}\n{error}";
        if (error is not null)
        {
            // The serializer itself refuses a default ImmutableArray.
            var hasNoArray = error is InvalidOperationException && put.Contains("no Immutable", StringComparison.Ordinal);
            var isRefused = !generated.IsReadable && error is NotSupportedException or ArgumentException;
            Assert.True(stored is null && (hasNoArray || isRefused), details);
            return false;
        }

        var read = StateText.Describe((await typed.GetAsync(id, default, Cancelled))!.Value);
        Assert.True(put == read, $"{details}\nput  {put}\nread {read}");
        await typed.UpdateAsync(id, same => same, Cancelled);
        Assert.Equal(stored, (await Raw.GetAsync(id, default, Cancelled))!.Value.GetRawText());
        return true;
    }
}
