using RestReplicas.Common.Credentials;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.Api.Access;

/// <summary>
/// Fills the <see cref="KeyRing"/> from the settings and from <c>Access:KeysFile</c>, which may change while the node runs.
/// </summary>
public sealed class KeysFile(AccessOptions access, KeyRing ring, AccessLog log)
{
    private readonly string _source = $"Access:KeysFile ({access.KeysFile})";
    private FileValue<IReadOnlyDictionary<string, KeyOptions>>? _file;

    /// <summary>The entries of the file that are in use, including those of revoked keys.</summary>
    public IReadOnlyDictionary<string, KeyOptions> Entries => _file?.Value ?? new Dictionary<string, KeyOptions>();

    /// <summary>Throws <see cref="StartupException"/> if the file cannot be used: a node must not start without its keys.</summary>
    public void Load()
    {
        if (access.KeysFile is { } path)
        {
            _file = new(text => Parse(_source, Encoding.UTF8.GetBytes(text[0]), access.Keys, mayReachNothing: true), path);
            Refuse(_source, KeyOptions.FindWithoutCollections(_file.Value));
        }

        ring.Replace(_file is null ? access.Keys : access.Keys.Concat(_file.Value));
    }

    /// <summary>
    /// Reloads a changed file. A key with an empty list of collections can use none. After other errors, the old keys stay valid.
    /// </summary>
    /// <returns>The error in the file; null if there is none.</returns>
    public Diagnostic? Refresh()
    {
        if (_file is null)
        {
            return null;
        }

        if (_file.Refresh() && ring.Replace(access.Keys.Concat(_file.Value)) is { Count: > 0 } changes)
        {
            log.Changed(changes);
        }

        if (_file.Problem is { } problem)
        {
            return new(problem.Split(Environment.NewLine)[0], "The previous keys are still valid.");
        }

        var error = KeyOptions.FindWithoutCollections(_file.Value).FirstOrDefault();
        return error is null ? null : new($"{_source}: {error}", "Until then, the key can use no collection.");
    }

    /// <summary>Parses the keys of a file. Throws <see cref="StartupException"/> with a line for each error.</summary>
    /// <param name="source">The prefix of the messages.</param>
    /// <param name="settings">The API keys that are defined in the settings. The file must not contain keys with the same names.</param>
    /// <param name="mayReachNothing">Whether keys without a list of collections are accepted. Such a key can use no collection.</param>
    public static IReadOnlyDictionary<string, KeyOptions> Parse(
        string source, byte[] content, IReadOnlyDictionary<string, KeyOptions> settings, bool mayReachNothing = false)
    {
        IConfiguration configuration;
        try
        {
            using var stream = new MemoryStream(content);
            configuration = new ConfigurationBuilder().AddJsonStream(stream).Build();
        }
        catch (Exception e) when (e is FormatException or JsonException)
        {
            throw new StartupException($"{source} is not a JSON object of keys: {e.Message.TrimEnd('.')}.", e);
        }

        var reader = new SettingsReader(configuration);
        var keys = reader.Sections<KeyOptions>(null);
        Refuse(source,
        [
            .. reader.Errors,
            .. KeyOptions.FindErrors(keys),
            .. keys.Keys.Where(settings.ContainsKey).Select(name => $"{name} is in Access:Keys too."),
            .. mayReachNothing ? [] : KeyOptions.FindWithoutCollections(keys),
        ]);
        return keys;
    }

    private static void Refuse(string source, IEnumerable<string> errors)
    {
        if (errors.Any())
        {
            throw new StartupException(string.Join(Environment.NewLine, errors.Select(error => $"{source}: {error}")));
        }
    }
}
