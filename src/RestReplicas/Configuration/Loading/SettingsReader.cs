using System.Collections;
using System.ComponentModel.DataAnnotations;
using System.Reflection;

namespace RestReplicas.Configuration.Loading;

/// <summary>
/// Fills the options from the configuration and collects all errors: unknown keys, values of the wrong type, and values out of
/// range. Errors do not repeat values, because some are secrets.
/// </summary>
public sealed class SettingsReader(IConfiguration configuration)
{
    /// <summary>A setting without effect, which stored cluster folders have.</summary>
    private const string RetiredSetting = "Documents:ExtendedIds";

    private const string Empty = "is empty: give it a value, or leave it out.";

    private readonly List<string> _errors = [];
    private readonly List<string> _sections = [];

    public IReadOnlyList<string> Errors => _errors;

    /// <summary>
    /// Removes the carriage returns that Windows files leave in environment variables. Secrets stay unchanged: they must be equal on all
    /// nodes.
    /// </summary>
    public static IConfiguration WithoutLineEnds(IConfiguration configuration)
    {
        var withLineEnd = configuration.AsEnumerable()
            .Where(s => s.Value?.EndsWith('\r') == true && !s.Key.EndsWith("Secret", StringComparison.OrdinalIgnoreCase))
            .ToList();
        foreach (var (key, value) in withLineEnd)
        {
            configuration[key] = value!.TrimEnd('\r');
        }

        return configuration;
    }

    /// <param name="type">The type of the section's options.</param>
    public object Section(Type type, string name)
    {
        _sections.Add(name);
        var options = Activator.CreateInstance(type)!;
        var section = configuration.GetSection(name);
        var properties = type.GetProperties()
            .Where(p => p.SetMethod is not null)
            .ToDictionary(p => p.Name, StringComparer.OrdinalIgnoreCase);
        foreach (var child in section.GetChildren())
        {
            if (properties.TryGetValue(child.Key, out var property))
            {
                Bind(options, property, child, $"{name}:{property.Name}");
            }
            else if (!child.Path.Equals(RetiredSetting, StringComparison.OrdinalIgnoreCase))
            {
                var hint = SpellingSuggestion.Suggest(child.Key, properties.Keys, $" Did you mean {name}:{{0}}?");
                Refuse($"{name}:{child.Key}", $"is not a setting.{hint}");
            }
        }

        foreach (var property in properties.Values)
        {
            CheckRange(options, property, $"{name}:{property.Name}");
        }

        return options;
    }

    /// <summary>Reads all sections of the same type, by their names.</summary>
    /// <param name="name">The section that contains them; null for the root.</param>
    public IReadOnlyDictionary<string, T> Sections<T>(string? name) =>
        (name is null ? configuration : configuration.GetSection(name)).GetChildren()
            .ToDictionary(child => child.Key, child => (T)Section(typeof(T), name is null ? child.Key : $"{name}:{child.Key}"));

    /// <summary>Call this after all sections are read. Otherwise a section with a misspelled name would be ignored.</summary>
    public void FindMisspelledSections()
    {
        // An environment variable with '_' instead of '__', such as Access_KeysFile. Only those for Access are refused, because ignoring
        // them would let everybody in; others may belong to other programs.
        foreach (var name in configuration.GetChildren().Select(c => c.Key).Where(IsMeantForAccess))
        {
            Refuse(name, $"is not a setting. Did you mean {WithDoubleUnderscores(name)}?");
        }

        foreach (var child in configuration.GetChildren().Where(c => c.GetChildren().Any()))
        {
            if (!_sections.Contains(child.Key, StringComparer.OrdinalIgnoreCase)
                && SpellingSuggestion.Suggest(child.Key, _sections, " Did you mean {0}?") is { Length: > 0 } hint)
            {
                Refuse(child.Key, $"is not a section.{hint}");
            }
        }
    }

    /// <summary>
    /// Returns the environment variables that name a setting with one underscore. One in capitals, such as NODE_NAME, probably belongs to
    /// another program, and counts only if that setting has no value.
    /// </summary>
    public static IEnumerable<string> FindIgnored(IConfiguration configuration) =>
        from variable in configuration.GetChildren().Select(child => child.Key)
        where MeantSetting(variable) is { } key && (variable.Any(char.IsLower) || !configuration.GetSection(key).Exists())
        select variable;

    public static string WithDoubleUnderscores(string variable) => variable.Replace("_", "__", StringComparison.Ordinal);

    private static bool IsMeantForAccess(string name) =>
        MeantSetting(name)?.StartsWith($"{nameof(Settings.Access)}:", StringComparison.Ordinal) == true;

    /// <summary>Returns the key that a variable would set with two underscores; null if it is like no setting.</summary>
    private static string? MeantSetting(string variable)
    {
        const BindingFlags AnyCase = BindingFlags.Public | BindingFlags.Instance | BindingFlags.IgnoreCase;
        return variable.Split('_') is [var first, var second, ..]
            && typeof(Settings).GetProperty(first, AnyCase) is { } section
            && section.PropertyType.GetProperty(second, AnyCase) is { } setting
            ? $"{section.Name}:{setting.Name}"
            : null;
    }

    private void Bind(object options, PropertyInfo property, IConfigurationSection value, string key)
    {
        var many = property.PropertyType != typeof(string) && property.PropertyType.IsAssignableTo(typeof(IEnumerable));
        var hasChildren = value.GetChildren().Any();
        if (many ? value.Value is { Length: > 0 } : hasChildren)
        {
            Refuse(key, many ? $"takes several values, each under a number or name of its own: {key}:0." : "takes one value.");
        }
        else if (!hasChildren && value.Value is null)
        {
            // For null or an empty object, keep the default. Only a key's collections become none, because their default is all.
            if (property.Name == nameof(KeyOptions.Collections))
            {
                property.SetValue(options, null);
            }
        }
        else if (!hasChildren && property.PropertyType == typeof(IReadOnlyList<string>))
        {
            property.SetValue(options, Array.Empty<string>()); // the binder of .NET 10.0.0 throws for an empty array
        }
        else if (property.PropertyType == typeof(IReadOnlyDictionary<string, KeyOptions>))
        {
            property.SetValue(options, Sections<KeyOptions>(key));
        }
        else if (value.GetChildren().FirstOrDefault(child => child.Value is null && !child.GetChildren().Any()) is { } member)
        {
            Refuse($"{key}:{member.Key}", Empty);
        }
        else if (property.PropertyType != typeof(TimeSpan))
        {
            try
            {
                property.SetValue(options, value.Get(property.PropertyType) ?? property.GetValue(options));
            }
            catch (InvalidOperationException)
            {
                Refuse(key, $"is not {Kind(Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType)}.");
            }
        }
        else if (DurationText.Read(value.Value!) is { } time)
        {
            property.SetValue(options, time);
        }
        else
        {
            Refuse(key, DurationText.Rule);
        }
    }

    private void CheckRange(object options, PropertyInfo property, string key)
    {
        if (_errors.Exists(error => error.StartsWith(key, StringComparison.Ordinal) && error[key.Length] is ' ' or ':'))
        {
            return;
        }

        // Refuse an empty text: most often, a variable is not set. Using the default instead could let everybody in.
        var value = property.GetValue(options);
        var broken = property.GetCustomAttributes<ValidationAttribute>()
            .OrderByDescending(rule => rule is RequiredAttribute)
            .FirstOrDefault(rule => !rule.IsValid(value));
        if (broken is not null || value is "")
        {
            Refuse(key, broken is null ? Empty : Sentence(broken, value));

            // Reset to the default, which breaks no rule between settings.
            var defaults = Activator.CreateInstance(options.GetType());
            property.SetValue(options, property.GetValue(defaults));
        }
    }

    private static string Sentence(ValidationAttribute rule, object? value) => rule switch
    {
        RequiredAttribute => "is required.",
        RangeAttribute range => $"must be from {range.Minimum} to {range.Maximum}.",
        MinLengthAttribute { Length: var least } when value is string => $"must have at least {least} characters.",
        MinLengthAttribute { Length: var least } => $"needs at least {least}.",
        MaxLengthAttribute { Length: var most } => $"takes at most {most}.",
        RegularExpressionAttribute { Pattern: var pattern } => $"must match {pattern}.",
        UrlAttribute => "must be a URL: http://127.0.0.1:8081.",
        EnumDataTypeAttribute { EnumType: var type } => $"is not {Kind(type)}.",
        _ => rule.FormatErrorMessage("It"),
    };

    private static string Kind(Type type)
    {
        if (type.IsEnum)
        {
            return $"one of {string.Join(", ", Enum.GetNames(type))}";
        }

        return type == typeof(bool) ? "true or false" : "a whole number";
    }

    private void Refuse(string key, string predicate) => _errors.Add($"{key} {predicate}");
}
