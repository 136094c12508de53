namespace RestReplicas.Configuration.Loading;

/// <summary>Finds arguments that ASP.NET Core's command-line provider would ignore.</summary>
public static class CommandLineValidator
{
    private const string Form = "settings are given as --Section:Key value or --Section:Key=value. --help lists the commands";

    /// <summary>Settings of the .NET host, which tools pass.</summary>
    private static readonly string[] Host = ["environment", "contentRoot", "applicationName"];

    /// <summary>Returns a sentence for each error. It does not repeat an argument without a key, because that may be a secret.</summary>
    public static IEnumerable<string> FindErrors(string[] arguments)
    {
        var place = "at the beginning";
        for (var i = 0; i < arguments.Length; i++)
        {
            var argument = arguments[i];
            var end = argument.IndexOf('=', StringComparison.Ordinal);
            var key = end < 0 ? argument : argument[..end];
            if (!key.StartsWith("--", StringComparison.Ordinal))
            {
                yield return $"An argument {place} belongs to no key: {Form}.";
                continue;
            }

            place = $"after {key}";
            var isValueNext = end < 0 && i + 1 < arguments.Length && !arguments[i + 1].StartsWith("--", StringComparison.Ordinal);
            if (!key.Contains(':', StringComparison.Ordinal) && !Host.Contains(key[2..], StringComparer.OrdinalIgnoreCase))
            {
                yield return $"{key} is not a setting: {Form}.";
            }
            else if (end < 0 && !isValueNext)
            {
                yield return $"{key} needs a value, after a space or '='.";
            }

            if (isValueNext)
            {
                i++;
            }
        }
    }
}
