using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.Build.Framework;

/// <summary>The task of ThirdPartyNotices.targets. MSBuild compiles it for .NET Standard 2.0, which has no JSON parser.</summary>
public sealed class CollectNotices : Microsoft.Build.Utilities.Task
{
    private static readonly Regex Library =
        new Regex(@"""(runtimepack\.)?(?<id>[^""/]+)/(?<version>[^""]+)"":\s*\{\s*""type"":\s*""(package|runtimepack)""");

    private static readonly Regex NoticeName = new Regex("licen[cs]e|notice|copying", RegexOptions.IgnoreCase);
    private static readonly string Separator = new string('=', 80);

    /// <summary>The code of others in a package's assemblies, which its own files do not name.</summary>
    private static readonly Dictionary<string, string[]> Embedded = new Dictionary<string, string[]>
    {
        ["Swashbuckle.AspNetCore.SwaggerUI"] = new[]
        {
            "Swagger UI, copyright SmartBear Software, under Apache-2.0: https://github.com/swagger-api/swagger-ui",
        },
        ["KeraLua"] = new[]
        {
            "Lua, copyright (C) 1994-2026 Lua.org, PUC-Rio, under the MIT licence, whose terms are those of this package's LICENSE",
        },
        ["NodaTime"] = new[]
        {
            "ports of Joda Time 1.6.0 by Joda.org (http://www.joda.org/), copyright 2001-2009 Stephen Colebourne, under Apache-2.0",
            "what its notice file names: https://github.com/nodatime/nodatime/blob/main/NOTICE.txt",
        },
        ["AWSSDK.Core"] = new[]
        {
            "software developed by vbAccelerator (http://vbaccelerator.com/), copyright (c) 2002 vbAccelerator.com, under its licence 1.0",
            "what its notice file names, with the terms: https://github.com/aws/aws-sdk-net/blob/main/Notice.txt",
        },
    };

    private readonly StringBuilder _output = new StringBuilder();

    /// <summary>The contents of the packages' files. Many packages have the same, which is written once.</summary>
    private readonly List<string> _texts = new List<string>();

    [Required]
    public string DepsFile { get; set; }

    [Required]
    public string[] PackageFolders { get; set; }

    [Required]
    public string Destination { get; set; }

    public override bool Execute()
    {
        _output.Append("RestReplicas includes the following packages, each under its own licence.\n");
        _output.Append("Their source code is available under that licence at the given addresses. Their licence files follow the list.\n");
        foreach (Match library in Library.Matches(File.ReadAllText(DepsFile)))
        {
            AddPackage(library.Groups["id"].Value, library.Groups["version"].Value);
        }

        for (var i = 0; i < _texts.Count; i++)
        {
            _output.Append($"\n{Separator}\nText {i + 1}\n{Separator}\n\n{_texts[i]}\n");
        }

        File.WriteAllText(Destination, _output.ToString());
        return !Log.HasLoggedErrors;
    }

    private void AddPackage(string id, string version)
    {
        // NuGet's folders are in lower case. The SDK's own runtime packs are not, and may have no manifest.
        var names = new[] { Path.Combine(id, version).ToLowerInvariant(), Path.Combine(id, version) };
        var folder = PackageFolders.SelectMany(root => names.Select(name => Path.Combine(root, name))).FirstOrDefault(Directory.Exists);
        if (folder == null)
        {
            Log.LogError($"The notices of {id} {version} are not in {string.Join(" or ", PackageFolders)}. Run dotnet restore.");
            return;
        }

        _output.Append($"\n{id} {version}\n");
        if (Embedded.TryGetValue(id, out var parts))
        {
            Array.ForEach(parts, part => AddLine("Includes", part));
        }

        var files = Directory.GetFiles(folder).Where(file => NoticeName.IsMatch(Path.GetFileName(file))).ToList();
        foreach (var manifest in Directory.GetFiles(folder, "*.nuspec"))
        {
            AddManifest(manifest, files);
        }

        foreach (var file in files.Distinct().OrderBy(file => file, StringComparer.Ordinal))
        {
            AddFile(file);
        }
    }

    /// <param name="files">The package's notices, to which the manifest may add one.</param>
    private void AddManifest(string path, List<string> files)
    {
        var elements = XDocument.Load(path).Descendants().ToList();
        XElement Find(string name) => elements.Find(element => element.Name.LocalName == name);

        AddLine("Authors", Find("authors")?.Value);
        AddLine("Copyright", Find("copyright")?.Value);
        AddLine("Source", Find("repository")?.Attribute("url")?.Value ?? Find("projectUrl")?.Value);
        var licence = Find("license");
        if (licence?.Attribute("type")?.Value == "file")
        {
            files.Add(Path.Combine(Path.GetDirectoryName(path), licence.Value.Replace('\\', '/')));
            return;
        }

        AddLine("Licence", licence?.Value);
        AddLine("Terms", Find("licenseUrl")?.Value);
    }

    private void AddFile(string path)
    {
        var text = File.ReadAllText(path).Replace("\r\n", "\n").TrimEnd();
        if (!_texts.Contains(text))
        {
            _texts.Add(text);
        }

        AddLine(Path.GetFileName(path), $"see text {_texts.IndexOf(text) + 1}");
    }

    private void AddLine(string label, string value)
    {
        if (!string.IsNullOrWhiteSpace(value))
        {
            _output.Append($"  {label}: {value.Trim()}\n");
        }
    }
}
