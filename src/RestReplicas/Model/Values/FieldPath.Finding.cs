using RestReplicas.Model.Json;

namespace RestReplicas.Model.Values;

// Follows a path in a document.
public sealed partial class FieldPath
{
    /// <summary>Moves a new reader to the first token of the value. Returns false if the document has no such value.</summary>
    public bool Find(ref Utf8JsonReader reader)
    {
        reader.Read();
        foreach (var step in _steps)
        {
            if (!Enter(ref reader, step))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Returns the place where the value begins in stored JSON; null if there is no such value.</summary>
    /// <exception cref="InvalidOperationException">A name on the way has an unpaired surrogate.</exception>
    public int? Locate(ReadOnlySpan<byte> json)
    {
        var scanner = new JsonScanner(json);
        foreach (var step in _steps)
        {
            var isEntered = scanner.Current switch
            {
                (byte)'{' => MoveToMember(ref scanner, json, step.Name),
                (byte)'[' => step.Index is { } index && MoveToElement(ref scanner, index),
                _ => false,
            };
            if (!isEntered)
            {
                return null;
            }
        }

        return scanner.Position;
    }

    /// <summary>Returns the value as it is written; empty if there is no such value.</summary>
    /// <inheritdoc cref="Locate"/>
    public ReadOnlySpan<byte> TextIn(ReadOnlySpan<byte> json) =>
        Locate(json) is { } start ? json[new JsonScanner(json, start).SkipValue()] : [];

    private static bool MoveToMember(ref JsonScanner scanner, ReadOnlySpan<byte> json, ReadOnlySpan<byte> wanted)
    {
        while (scanner.MoveToMember(out var name, out var isEscaped))
        {
            if (isEscaped ? BeginsWithString(json[(name.Start.Value - 1)..], wanted) : json[name].SequenceEqual(wanted))
            {
                return true;
            }

            scanner.SkipValue();
        }

        return false;
    }

    private static bool BeginsWithString(ReadOnlySpan<byte> json, ReadOnlySpan<byte> text)
    {
        var reader = new Utf8JsonReader(json);
        return reader.Read() && reader.ValueTextEquals(text);
    }

    private static bool MoveToElement(ref JsonScanner scanner, int index)
    {
        for (var i = 0; scanner.MoveToElement(); i++)
        {
            if (i == index)
            {
                return true;
            }

            scanner.SkipValue();
        }

        return false;
    }

    private static bool Enter(ref Utf8JsonReader reader, Step step)
    {
        switch (reader.TokenType)
        {
            case JsonTokenType.StartObject:
                while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
                {
                    var found = reader.ValueTextEquals(step.Name);
                    reader.Read();
                    if (found)
                    {
                        return true;
                    }

                    reader.Skip();
                }

                return false;
            case JsonTokenType.StartArray when step.Index is { } index:
                for (var i = 0; reader.Read() && reader.TokenType != JsonTokenType.EndArray; i++)
                {
                    if (i == index)
                    {
                        return true;
                    }

                    reader.Skip();
                }

                return false;
            default:
                return false;
        }
    }
}
