using System.Collections;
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

    /// <summary>The client reads the code of getters, which differs between a debug build and a release build.</summary>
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

        Assert.InRange(100 * stored / generator.Classes.Count, 40, 90);
    }

    private static int Setting(string name) => int.Parse(Environment.GetEnvironmentVariable(name) ?? "1", CultureInfo.InvariantCulture);

    /// <summary>Describes a value by its type and all its fields, without the serializer.</summary>
    private static string Describe(object? value) => value switch
    {
        null => "null",
        DateTimeOffset time => $"{time:O}",
        string or IFormattable => $"'{value}'",
        IEnumerable elements when IsDefault(value) => $"no {elements.GetType().Name}",
        IEnumerable elements => $"[{string.Join(", ", elements.Cast<object?>().Select(Describe))}]{DescribeFields(value)}",
        _ => value.GetType().IsPrimitive ? $"{value}" : $"{value.GetType().Name}{DescribeFields(value)}",
    };

    private static bool IsDefault(object value) => value.GetType().IsValueType && value.Equals(Activator.CreateInstance(value.GetType()));

    private static string DescribeFields(object value)
    {
        const BindingFlags Own = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
        var types = new[] { value.GetType(), value.GetType().BaseType! }.Where(type => value is not IEnumerable || type.Name == "Page");
        var fields = types.SelectMany(type => type.GetFields(Own));
        return string.Concat(fields.Select(field => $"({field.Name}: {Describe(field.GetValue(value))})"));
    }

    private async Task<bool> IsStored<T>(ReplicaStore store, GeneratedClass generated)
        where T : notnull
    {
        var original = (T)typeof(T).GetMethod("Create")!.Invoke(null, null)!;
        var typed = store.Collection<T>(Name);
        var id = generated.Name;

        var error = await Record.ExceptionAsync(() => typed.PutAsync(id, original, cancellationToken: Cancelled));

        var stored = (await Raw.GetAsync(id, default, Cancelled))?.Value.GetRawText();
        var details = $"SEED={Seed}\n{generated.Source}{stored}\n{error}";
        if (error is not null)
        {
            // The serializer itself refuses a default ImmutableArray.
            var hasNoArray = error is InvalidOperationException && Describe(original).Contains("no Immutable", StringComparison.Ordinal);
            var isRefused = !generated.IsReadable && error is NotSupportedException or ArgumentException;
            Assert.True(stored is null && (hasNoArray || isRefused), details);
            return false;
        }

        var read = Describe((await typed.GetAsync(id, default, Cancelled))!.Value);
        Assert.True(Describe(original) == read, $"{details}\nput  {Describe(original)}\nread {read}");
        await typed.UpdateAsync(id, same => same, Cancelled);
        Assert.Equal(stored, (await Raw.GetAsync(id, default, Cancelled))!.Value.GetRawText());
        return true;
    }
}
