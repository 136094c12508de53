using System.Buffers.Text;
using System.Text.Encodings.Web;
using RestReplicas.Api.Access;

namespace RestReplicas.CommandLine.Keys;

/// <summary>Creates and reads the entries of a keys file as JSON, so that all other entries stay as they are.</summary>
internal static class KeyEntries
{
    /// <summary>Has Linux's line ends on every system, so that a file does not depend on the computer that wrote it.</summary>
    public static readonly JsonSerializerOptions Readable = new()
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Ignores case, as nodes do. Otherwise "collections" in an entry would be lost when the entry gets a new API key.</summary>
    private static readonly JsonNodeOptions LikeSettings = new() { PropertyNameCaseInsensitive = true };

    /// <summary>Adds an entry, or gives an existing one a new key. Returns the key.</summary>
    public static string Add(JsonObject keys, string name, string? scopes, string? collections = null)
    {
        var key = $"{KeyRing.Prefix}{name}_{Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32))}";
        keys[name] = Entry(key, keys[name], scopes, collections);
        return key;
    }

    public static string HashOf(string key) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)));

    public static string ToText(JsonObject keys) => keys.ToJsonString(Readable) + "\n";

    /// <summary>Reads the entries as a node does. Throws <see cref="StartupException"/> if a node would refuse them.</summary>
    /// <param name="source">The beginning of the error message.</param>
    public static IReadOnlyDictionary<string, KeyOptions> Validate(JsonObject keys, string source) =>
        KeysFile.Parse(source, Encoding.UTF8.GetBytes(ToText(keys)), new Dictionary<string, KeyOptions>());

    public static JsonObject Parse(string file)
    {
        try
        {
            return JsonNode.Parse(File.ReadAllBytes(file), LikeSettings) as JsonObject
                ?? throw new StartupException($"{file} is not a JSON object of keys.");
        }
        catch (JsonException e)
        {
            throw new StartupException($"{file} is not plain JSON, so add the entry by hand (without --file): {e.Message}", e);
        }
    }

    /// <param name="before">The entry to replace, whose key stays valid beside the new one.</param>
    private static JsonObject Entry(string key, JsonNode? before, string? scopes, string? collections)
    {
        var entry = new JsonObject { ["Hash"] = HashOf(key) };
        Set("PreviousHash", "Hash", value: null);
        Set("Scopes", "Scopes", scopes);
        Set("Collections", "Collections", collections);
        return entry.ContainsKey("Scopes") ? entry
            : throw new StartupException("--scopes is required. Choose from read, write, monitor and admin: --scopes read,write.");

        // Without the option, the member keeps its value from the previous entry, even an invalid one: errors are reported later.
        void Set(string member, string former, string? value)
        {
            if (value is not null)
            {
                entry[member] = value;
            }
            else if (before is JsonObject members && members.TryGetPropertyValue(former, out var same))
            {
                entry[member] = same?.DeepClone();
            }
        }
    }
}
