using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;
using RestReplicas.Client.Json;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Members;

/// <summary>Resolves <c>order.Id.Value</c>, where a converter writes the id as one value.</summary>
internal static class TypedIds
{
    private const string CompareWhole = "A converter writes the id, in an unknown form. Compare the id itself, without Value.";

    private static readonly string[] Examples = ["12345", "\"0a1b2c3d-0000-4000-8000-00000000000e\"", "\"Ab@example.org\""];

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Without the constructor, the expression is refused.")]
    public static StoredMember ValueOf(StoredMember id, PropertyInfo property, Expression source)
    {
        var value = new StoredMember(WireFormat.Default.Options, property.PropertyType)
        {
            Names = id.Names,
            Parent = id,
            Getter = property.GetValue,
            Contract = WireFormat.Default.GetTypeInfo(property.PropertyType),
        };
        if (value.Contract is not null && IsStoredAsValue(id, value))
        {
            return value;
        }

        if (id.ValueType.GetConstructors() is not [var constructor]
            || constructor.GetParameters() is not [var parameter]
            || parameter.ParameterType != value.Type)
        {
            throw Unsupported.Because(source, CompareWhole);
        }

        return value with { Contract = null, Writer = WriteAsId };

        string WriteAsId(object given)
        {
            var created = constructor.Invoke(BindingFlags.DoNotWrapExceptions, binder: null, [given], culture: null);
            return given.Equals(property.GetValue(created)) ? id.Write(created) : throw Unsupported.Because(source, CompareWhole);
        }
    }

    private static bool IsStoredAsValue(StoredMember id, StoredMember value)
    {
        var fitting = Examples.Where(json => json.StartsWith('"') != Numbers.IsNumber(value.ValueType));
        var ids = fitting.Take(value.IsText ? Examples.Length : 1).Select(json => TryRead(id, json)).OfType<object>().ToList();
        return ids.Count > 0 && ids.TrueForAll(example => id.Write(example) == value.Write(value.Getter!(example)));
    }

    private static object? TryRead(StoredMember id, string json)
    {
        try
        {
            return id.Read(json);
        }
        catch (Exception error) when (error is not OutOfMemoryException) // whatever the converter throws
        {
            return null;
        }
    }
}
