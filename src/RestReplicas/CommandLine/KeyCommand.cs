using System.Buffers.Text;
using System.Text.Encodings.Web;
using RestReplicas.Api.Access;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.CommandLine;

/// <summary><c>RestReplicas key create</c>: makes an API key. Only the key itself goes to standard output.</summary>
internal static class KeyCommand
{
    private const string Help = """
        key create NAME: creates an API key, and prints it once.

        The key goes to standard output, and the entry for the configuration of every node to standard error.

          --scopes LIST        the key's scopes, separated by commas: read, write, monitor, admin
          --collections LIST   the collections that it may read and write: orders,shop-*; default: all
          --file FILE          adds the entry to this file, which Access:KeysFile names; nodes read it within a second. An entry with
                               the same name is replaced; its old key also stays valid until you remove PreviousHash
          --help               shows this help

          dotnet RestReplicas.dll key create shop --scopes read,write --collections orders,shop-*
          dotnet RestReplicas.dll key create prometheus --scopes monitor --file /etc/restreplicas/keys.json
        """;

    public static readonly JsonSerializerOptions Readable = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Ignores case, as nodes do. Otherwise "collections" in an entry would be lost when the entry gets a new API key.</summary>
    private static readonly JsonNodeOptions LikeSettings = new() { PropertyNameCaseInsensitive = true };

    /// <summary>
    /// Creates a key. If that fails, changes nothing, and throws <see cref="StartupException"/> with a message for the operator.
    /// </summary>
    public static void Run(string[] arguments, Invocation invocation, TextWriter output, TextWriter error)
    {
        if (arguments.Length == 0 || arguments.Contains("--help"))
        {
            output.WriteLine(invocation.Adapt(Help));
            return;
        }

        if (arguments is not ["create", var name, .. var options] || !KeyOptions.IsName(name))
        {
            throw new StartupException(
                $"Usage: key create NAME --scopes read,write. A name is {KeyOptions.NameRule}. key --help shows more.");
        }

        var own = Read(options);
        var file = own.GetValueOrDefault("--file");
        string key;
        JsonObject keys;
        try
        {
            keys = file is not null && File.Exists(file) ? Parse(file) : [];
            key = Add(keys, name, own.GetValueOrDefault("--scopes"), own.GetValueOrDefault("--collections"));
            var content = Encoding.UTF8.GetBytes(keys.ToJsonString(Readable) + "\n");
            KeysFile.Parse(file ?? "The entry would not be valid", content, new Dictionary<string, KeyOptions>());
            if (file is not null)
            {
                // Write in place: a container that has the file mounted would not see a new file of the same name.
                File.WriteAllBytes(file, content);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartupException(
                $"{file} cannot be changed, so there is no new key: {e.Message} Without --file, the entry is printed, to be added by hand.",
                e);
        }

        error.WriteLine(file is null
            ? "Add this to Access:Keys in appsettings.json, or to the file that Access:KeysFile names, "
                + $"on every node:\n\n{keys.ToJsonString(Readable)[1..^1].Trim('\n')}\n"
            : $"{file} has the entry '{name}' now. Nodes that use this file as Access:KeysFile accept the key within a second.");
        error.WriteLine("The key, which is not shown again:\n");
        output.WriteLine(key);
    }

    /// <summary>Adds an entry, or gives an existing one a new key. Returns the key.</summary>
    public static string Add(JsonObject keys, string name, string? scopes, string? collections = null)
    {
        var key = $"{KeyRing.Prefix}{name}_{Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32))}";
        keys[name] = Entry(key, keys[name], scopes, collections);
        return key;
    }

    public static string HashOf(string key) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)));

    private static Dictionary<string, string> Read(string[] options)
    {
        var own = new Dictionary<string, string>();
        for (var i = 0; i < options.Length; i++)
        {
            var parts = options[i].Split('=', 2);
            if (parts[0] is not ("--scopes" or "--collections" or "--file"))
            {
                throw new StartupException($"'{options[i]}' is not an option of key create. key --help shows them.");
            }

            // An empty value usually comes from a variable that is not set.
            var value = parts.Length == 2 ? parts[1] : options.ElementAtOrDefault(++i);
            if (string.IsNullOrEmpty(value))
            {
                throw new StartupException($"{parts[0]} needs a value. key --help shows the options.");
            }

            own[parts[0]] = value;
        }

        return own;
    }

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
