using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Json;
using RestReplicas.Client.Members;
using RestReplicas.Client.Objects;

namespace RestReplicas.Client.Reading;

/// <summary>
/// Names the value that a constructor or a converter has refused. The serializer adds no path to their exceptions, so after a failure this
/// class reads each part of the document separately, and descends into the part that throws the same exception.
/// </summary>
internal static class RefusedValues
{
    public static object? Read(ReadOnlySpan<byte> json, JsonTypeInfo contract)
    {
        try
        {
            return WholeNumbers.Deserialize(json, contract);
        }
        catch (Exception error) when (error is not (JsonException or NotSupportedException or OutOfMemoryException))
        {
            // No part throws if the document's own constructor has thrown.
            if (FindPath(error, JsonText.Parse(json), contract) is [_, ..] path)
            {
                throw new RefusedValueException(Describe(error, path), error);
            }

            throw;
        }
    }

    private static List<StoredPart> FindPath(Exception failure, JsonElement json, JsonTypeInfo contract)
    {
        var path = new List<StoredPart>();
        var document = new StoredMember(contract.Options, contract.Type) { Contract = contract };
        var parts = StoredPart.AllOf(json, document with { NumberHandling = contract.Options.NumberHandling });
        while (parts.FirstOrDefault(part => Throws(part, failure)) is { } failing)
        {
            path.Add(failing);
            parts = StoredPart.AllOf(failing.Json, failing.Member);
        }

        return path;
    }

    /// <summary>A part can also fail only because it is read alone, such as one with a <c>$ref</c>. Its exception then differs.</summary>
    private static bool Throws(StoredPart part, Exception failure)
    {
        // The serializer passes no null to the converter of a nullable struct, but reading the part alone would.
        if (part.Member is null || (part.Json.ValueKind == JsonValueKind.Null && part.Member.ValueType.IsValueType))
        {
            return false;
        }

        try
        {
            part.Member.Read(part.Json.GetRawText());
            return false;
        }
        catch (Exception error) when (error is not OutOfMemoryException) // whatever the type's constructor or converter throws
        {
            return error.GetType() == failure.GetType() && error.Message == failure.Message;
        }
    }

    private static string Describe(Exception failure, List<StoredPart> path)
    {
        var properties = path.Select(part => part.Member!.Property).OfType<JsonPropertyInfo>().Select(PropertyState.Of).ToList();
        var name = properties.LastOrDefault()?.FullName ?? "the value";
        var place = string.Join('.', path.Select(part => part.Name));
        var description = $"Reading {name} at '{place}' throws {failure.GetType().Name}: \"{failure.Message}\".";
        return properties.FindLast(IsOptional) is { } optional
            ? $"{description} If the value need not be kept, put \"{optional.FullName}\" into the option DiscardedProperties."
            : description;
    }

    /// <summary>Whether the type sets the property itself, so that its objects can exist without the stored value.</summary>
    private static bool IsOptional(PropertyState state) =>
        state.Property is { IsRequired: false, AssociatedParameter: null }
        && state.Declaration is PropertyInfo { SetMethod: not { IsPublic: true } };
}
