using System;
using System.IO;
using System.Text.RegularExpressions;
using Microsoft.Build.Framework;

/// <summary>
/// The task of PackageReadme.targets. Links to other pages lead to GitHub if the clone is from there. Otherwise no address is known, and
/// the text names the page's file.
/// </summary>
public sealed class WritePackageReadme : Microsoft.Build.Utilities.Task
{
    private static readonly Regex LinkToPage = new Regex(@"\[(?<text>[^\[\]]+)\]\((?<page>[\w./-]+\.md)(?<anchor>#[\w-]+)?\)");
    private static readonly Regex OnGitHub = new Regex(@"\Ahttps://github\.com/[\w.-]+/[\w.-]+?(?=(\.git)?/?\z)");

    [Required]
    public string Repository { get; set; }

    /// <summary>The path in the repository.</summary>
    [Required]
    public string Page { get; set; }

    public string Origin { get; set; }

    public string Commit { get; set; }

    [Required]
    public string Destination { get; set; }

    public override bool Execute()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Destination));
        File.WriteAllText(Destination, LinkToPage.Replace(File.ReadAllText(Path.Combine(Repository, Page)), Rewrite));
        return true;
    }

    private string Rewrite(Match link)
    {
        var path = new Uri(new Uri($"http://repository/{Page}"), link.Groups["page"].Value).AbsolutePath.TrimStart('/');
        var site = OnGitHub.Match(Origin ?? "");
        return site.Success && !string.IsNullOrEmpty(Commit)
            ? $"[{link.Groups["text"]}]({site}/blob/{Commit}/{path}{link.Groups["anchor"]})"
            : $"{link.Groups["text"]} (`{path}`)";
    }
}
