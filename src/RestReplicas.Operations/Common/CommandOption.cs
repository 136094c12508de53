using System.CommandLine;
using System.CommandLine.Parsing;

namespace RestReplicas.Operations.Common;

/// <summary>Creates the kinds of options that several commands have.</summary>
internal static class CommandOption
{
    /// <summary>The value of <c>--redis</c> for elections without a lease.</summary>
    public const string NoRedis = "none";

    /// <summary>Creates an option that takes the address of a cluster or of one of its nodes, with the path that a proxy may add.</summary>
    public static Option<Uri> Url(string name, string description) => new(name)
    {
        Description = $"{description}; not needed in a cluster's folder",
        HelpName = "URL",
        CustomParser = result => ParseUrl(result, result.Tokens[0].Value, "an address"),
    };

    public static Option<Uri[]> Nodes(string description) => new("--nodes")
    {
        Description = $"{description}; not needed in a cluster's folder",
        HelpName = "URL,URL,URL",
        CustomParser = result =>
        [
            .. result.Tokens.SelectMany(t => t.Value.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
                .DefaultIfEmpty("")
                .Select(text => ParseUrl(result, text, "addresses")).OfType<Uri>(),
        ],
    };

    /// <param name="what">The kind of value that the option takes, for the error message.</param>
    /// <returns>The address with a slash at its end, so that relative addresses are resolved below it.</returns>
    private static Uri? ParseUrl(ArgumentResult result, string text, string what)
    {
        if (text.Contains('@', StringComparison.Ordinal))
        {
            result.AddError($"{Name(result)} takes {what} without a password. For a proxy's login, set RESTREPLICAS_AUTHORIZATION");
            return null;
        }

        var withSlash = text.TrimEnd('/') + "/";
        if (Uri.TryCreate(withSlash, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", Query: "", Fragment: "" })
        {
            return url;
        }

        result.AddError($"{Name(result)} takes {what} like http://127.0.0.1:8081, not '{text}'");
        return null;
    }

    /// <summary>Creates an option that takes a whole number.</summary>
    /// <param name="defaultValue">Null if the command itself sets the default.</param>
    public static Option<int> Integer(string name, string description, string unit, int min, int max, int? defaultValue) => new(name)
    {
        Description = description,
        HelpName = unit,
        CustomParser = result => ParseInteger(result, min, max),
        DefaultValueFactory = defaultValue is { } value ? _ => value : null,
    };

    private static int ParseInteger(ArgumentResult result, int min, int max)
    {
        var text = result.Tokens[0].Value;
        if (!int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) || number < min || number > max)
        {
            result.AddError($"{Name(result)} takes a whole number from {min} to {max}, not '{text}'");
        }

        return number;
    }

    public static string Name(ArgumentResult result) => ((OptionResult)result.Parent!).Option.Name;
}
