using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Options;

namespace RestReplicas.Client.Hosting;

/// <summary>
/// Lets an endpoint return a <see cref="ReplicaSequence{T}"/> although its JSON context knows only the documents. This package does not
/// reference ASP.NET Core, so it sees all options, and finds those for JSON by name.
/// </summary>
internal sealed class SequenceJson<TOptions> : IPostConfigureOptions<TOptions>, IJsonTypeInfoResolver
    where TOptions : class
{
    private const string JsonOptions = "Microsoft.AspNetCore.Http.Json.JsonOptions";

    public void PostConfigure(string? name, TOptions options)
    {
        if (typeof(TOptions).FullName != JsonOptions)
        {
            return;
        }

        var property = Type.GetType($"{JsonOptions}, Microsoft.AspNetCore.Http.Extensions")?.GetProperty("SerializerOptions");
        if (property?.GetValue(options) is JsonSerializerOptions { IsReadOnly: false } serializer)
        {
            serializer.TypeInfoResolverChain.Add(this);
        }
    }

    /// <summary>
    /// Creates the contract through an uninitialized instance, because native AOT cannot construct a generic method at run time.
    /// </summary>
    [UnconditionalSuppressMessage("Trimming", "IL2067", Justification = "A program that returns a sequence has its constructor.")]
    public JsonTypeInfo? GetTypeInfo(Type type, JsonSerializerOptions options) =>
        type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ReplicaSequence<>)
            ? ((IJsonSequence)RuntimeHelpers.GetUninitializedObject(type)).CreateContract(options)
            : null;
}

/// <summary>A <see cref="ReplicaSequence{T}"/> of any type.</summary>
internal interface IJsonSequence
{
    JsonTypeInfo CreateContract(JsonSerializerOptions options);
}
