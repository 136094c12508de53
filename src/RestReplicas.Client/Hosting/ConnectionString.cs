using System.Data.Common;
using RestReplicas.Client.Sending;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.Client.Hosting;

/// <summary>
/// Reads a connection string in the two forms of Aspire: addresses alone, or <c>Endpoint=http://n1:8081,http://n2:8081;Key=rr_…</c>.
/// Errors do not repeat the text, because it may contain the key.
/// </summary>
internal static class ConnectionString
{
    private const string Form =
        "Write 'Endpoint=http://n1:8081,http://n2:8081;Key=…', optionally with Timeout, NodeTimeout and Consistency.";

    /// <summary>Whether the text is more than a list of addresses, whose URLs may contain an equals sign too.</summary>
    public static bool HasKeywords(string text)
    {
        var isAddressList = text.TrimStart().StartsWith("http", StringComparison.OrdinalIgnoreCase) && !text.Contains(';');
        return text.Contains('=') && !isAddressList;
    }

    /// <summary>Sets the options that the text names, and leaves the others as they are.</summary>
    /// <param name="setting">The name of the text in errors.</param>
    /// <exception cref="FormatException">The text is not valid.</exception>
    public static void Apply(string text, string setting, ReplicaStoreOptions options)
    {
        if (!HasKeywords(text))
        {
            options.Nodes = Checked(text, NodeList.FindError(text), setting);
            return;
        }

        var pairs = Parse(text, setting);
        foreach (string keyword in pairs.Keys)
        {
            Apply(keyword, (string)pairs[keyword], setting, options);
        }
    }

    private static DbConnectionStringBuilder Parse(string text, string setting)
    {
        try
        {
            return new DbConnectionStringBuilder { ConnectionString = text };
        }
        catch (ArgumentException)
        {
            throw new FormatException($"{setting} is not a connection string. {Form}");
        }
    }

    private static void Apply(string keyword, string value, string setting, ReplicaStoreOptions options)
    {
        switch (keyword.ToUpperInvariant())
        {
            case "ENDPOINT" or "NODES":
                options.Nodes = Checked(value, NodeList.FindError(value), setting);
                break;
            case "KEY" or "APIKEY":
                options.ApiKey = Checked(value, OptionsValidator.FindKeyError(value), setting);
                break;
            case "TIMEOUT":
                options.Timeout = ReadTime(value, $"{setting}: Timeout");
                break;
            case "NODETIMEOUT":
                options.NodeTimeout = ReadTime(value, $"{setting}: NodeTimeout");
                break;
            case "CONSISTENCY":
                options.Consistency = ReadConsistency.Parse(value, $"{setting}: Consistency");
                break;
            default:
                var named = keyword.All(char.IsAsciiLetter) ? $"the unknown keyword '{keyword}'" : "a part without a known keyword";
                throw new FormatException($"{setting} has {named}. {Form}");
        }
    }

    private static TimeSpan ReadTime(string text, string setting)
    {
        var time = DurationText.Read(text) ?? throw new FormatException($"{setting} {DurationText.Rule}");
        return Checked(time, OptionsValidator.FindTimeError(time), setting);
    }

    private static T Checked<T>(T value, string? error, string setting) =>
        error is null ? value : throw new FormatException($"{setting}: {error}");
}
