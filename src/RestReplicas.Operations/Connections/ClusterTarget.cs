using System.CommandLine;
using Microsoft.Extensions.Configuration;
using RestReplicas.Configuration.Loading;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Connections;

/// <summary>The cluster of a command: the one that its options name, or else the one in whose folder or container it runs.</summary>
/// <param name="Folder">Null unless all addresses are of that folder's nodes, so that its key goes to no other server.</param>
internal sealed record ClusterTarget(IReadOnlyList<Uri> Urls, ClusterCredentials Credentials, ClusterFolder? Folder)
{
    public static ClusterTarget Of(ParseResult parsed, Option<Uri> option) =>
        Of(parsed, option.Name, parsed.GetValue(option) is { } url ? [url] : []);

    public static ClusterTarget Of(ParseResult parsed, Option<Uri[]> option) => Of(parsed, option.Name, parsed.GetValue(option) ?? []);

    /// <summary>Returns the current folder, unless an address is not of one of its nodes.</summary>
    public static ClusterFolder? FolderOf(Uri[] given) =>
        ClusterFolder.Current is { } folder && given.All(folder.Urls.Contains) ? folder : null;

    public ClusterApi OpenApi() => new(Urls, Credentials, Folder);

    /// <summary>Returns the address of a node that answers, and that is ready if any is.</summary>
    public async Task<Uri> ChooseNode(CancellationToken stop = default)
    {
        if (Folder is null)
        {
            return Urls[0];
        }

        // The command's own key may lack the scope 'monitor'.
        using var api = new ClusterApi(Urls, Credentials.WithKeyFile(Folder.PathOf(FileNames.MonitorKey)), Folder);
        return (await api.AskAny(stop)).Url;
    }

    private static ClusterTarget Of(ParseResult parsed, string option, Uri[] given)
    {
        if (FolderOf(given) is { } folder)
        {
            return new ClusterTarget(given.Length > 0 ? given : folder.Urls, ClusterCredentials.Of(parsed, folder), folder);
        }

        if (given.Length > 0)
        {
            return new ClusterTarget(given, ClusterCredentials.Of(parsed), Folder: null);
        }

        return OfOwnNode(parsed)
            ?? throw new UserErrorException($"Option '{option}' is required outside a cluster's folder. --help shows the options.");
    }

    /// <summary>Returns the node whose settings are in the environment, as they are in its container; null if there is none.</summary>
    private static ClusterTarget? OfOwnNode(ParseResult parsed)
    {
        var settings = new ConfigurationBuilder().AddEnvironmentVariables().Build();
        DerivedSettings.AddTo(settings);
        return Uri.TryCreate(settings["Node:PublicUrl"], UriKind.Absolute, out var url) && url.Scheme is "http" or "https"
            ? new ClusterTarget([url], ClusterCredentials.Of(parsed, defaultAuthority: settings["Tls:Authority"]), Folder: null)
            : null;
    }
}
