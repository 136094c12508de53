using System.Reflection;
using System.Runtime.CompilerServices;
using ArchUnitNET.Loader;
using RestReplicas.Replication;

namespace RestReplicas.Tests;

/// <summary>
/// docs/contribute/development.md has the order of the folders in the service and in the tool, with a line for each folder whose parts use
/// each other.
/// A <c>*</c> stands for the files that lie directly in the folder, unless the line names them, as it does <c>Program</c>.
/// </summary>
[Tier(Tier.Full)]
public sealed partial class ArchitectureTests
{
    private const string Page = "docs/contribute/development.md";

    private static readonly string[] Projects = ["RestReplicas", "RestReplicas.Operations", "RestReplicas.Local"];

    private static readonly Dictionary<string, string[][]> Order = Line().Matches(File.ReadAllText(InRepository(Page))).ToDictionary(
        line => line.Groups["folder"].Value, line => line.Groups["order"].Value.Split(" → ").Select(group => group.Split(", ")).ToArray());

    private static readonly Lazy<List<(string From, string To)>> AllUses = new(() => [.. ReadUses()]);

    [Fact]
    public void Dependencies_between_folders_follow_the_documented_layer_order()
    {
        var violations = CompiledUses().Concat(Usings()).Select(use => FindViolation(use.From, use.To)).OfType<string>().Distinct().Order().ToList();
        Assert.True(violations.Count == 0, $"{string.Join('\n', violations)}\n{Page} has the order.");
    }

    [Fact]
    public void The_layer_check_sees_the_types_of_the_tool() =>
        Assert.Contains(("RestReplicas.Local.ToolCommand", "RestReplicas.Operations.Import.ImportCommand"), CompiledUses());

    [Fact]
    public void The_Documents_namespace_does_not_depend_on_HTTP_types()
    {
        var uses = AllUses.Value.Where(use => use.From.StartsWith("RestReplicas.Documents.", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(uses);
        Assert.DoesNotContain(uses, use => use.To.Split('.').Any(name => name is "AspNetCore" or "Http"));
    }

    [Fact]
    public void Only_CommandProposer_and_the_maintenance_use_Command_in_the_Api_and_Documents_namespaces()
    {
        var users = AllUses.Value.Where(use => use.To == typeof(Command).FullName).Select(use => use.From.Split('.'));
        var aboveReplication = users.Where(name => name[1] is "Api" or "Documents").Select(name => name[^1]).Distinct();
        Assert.Equal(["CommandProposer", "HiddenDocumentRemover", "UniqueEntryKeeper"], aboveReplication.Order());
    }

    [Fact]
    public void Node_has_no_property_or_field_that_other_code_can_set()
    {
        const BindingFlags All = BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;
        var properties = typeof(Node).GetProperties(All);
        var fields = typeof(Node).GetFields(All);

        Assert.Contains(properties, property => property.Name == nameof(Node.Status));
        Assert.Empty(properties.Where(property => property.SetMethod is { IsPrivate: false }).Select(property => property.Name));
        Assert.Empty(fields.Where(field => !field.IsPrivate).Select(field => field.Name));
    }

    [Theory]
    [InlineData("RestReplicas.Api.Http.Headers.EntityTags", "RestReplicas.Api.Errors.Problem", false)]
    [InlineData("RestReplicas.Api.Errors.Problem", "RestReplicas.Api.Http.Headers.EntityTags", true)]
    [InlineData("RestReplicas.Api.Documents.DocumentDocs", "RestReplicas.Api.Batches.*", true)]
    [InlineData("RestReplicas.Storage.Writer.DatabaseWriter", "RestReplicas.Api.Http.Bodies.RawJson", true)]
    [InlineData("RestReplicas.Storage.Files.DurableFile", "RestReplicas.Storage.DatabaseFormat", true)]
    [InlineData("RestReplicas.Storage.DatabaseFormat", "RestReplicas.Storage.Files.DurableFile", false)]
    [InlineData("RestReplicas.Storage.DatabaseFormat", "RestReplicas.Storage.Writer.DatabaseWriter", true)]
    [InlineData("RestReplicas.Storage.DatabaseFormat", "RestReplicas.Storage.NodeRow", false)]
    [InlineData("RestReplicas.Replication.NodeClock", "RestReplicas.Replication.Node", true)]
    [InlineData("RestReplicas.Operations.Common.Waiting", "RestReplicas.Local.ToolCommand", true)]
    [InlineData("RestReplicas.Operations.Import.Cells.DateReader", "RestReplicas.Operations.Import.Tables.Column", true)]
    [InlineData("RestReplicas.Operations.Backups.BackupCommand", "RestReplicas.Backups.Files.BackupFile", false)]
    [InlineData("RestReplicas.Api.Errors.Problem", "RestReplicas.Program", true)]
    [InlineData("RestReplicas.Api.Errors.Problem", "RestReplicas.New.Type", true)]
    public void The_layer_check_flags_a_dependency_on_a_higher_layer_also_between_nested_folders(
        string from, string to, bool isViolation) =>
        Assert.Equal(isViolation, FindViolation(from, to) is not null);

    private static IEnumerable<(string From, string To)> CompiledUses() =>
        AllUses.Value.Where(use => use.To.StartsWith("RestReplicas.", StringComparison.Ordinal));

    /// <summary>All but constants, which are copied into the types that use them.</summary>
    private static IEnumerable<(string From, string To)> ReadUses() =>
        from type in new ArchLoader().LoadAssemblies([.. Projects.Select(Assembly.Load)]).Build().Types
        from use in type.Dependencies
        where type.FullName.StartsWith("RestReplicas.", StringComparison.Ordinal)
        select (type.FullName, use.Target.FullName);

    private static IEnumerable<(string From, string To)> Usings() =>
        from project in Projects
        from file in Directory.EnumerateFiles(InRepository($"src/{project}"), "*.cs", SearchOption.AllDirectories)
        let text = File.ReadAllText(file)
        where Namespace().IsMatch(text)
        from Match used in Using().Matches(text)
        select ($"{Namespace().Match(text).Groups["name"]}.{Path.GetFileName(file).Split('.')[0]}", $"{used.Groups["name"]}.*");

    private static string? FindViolation(string from, string to)
    {
        var user = PathOf(from);
        var used = PathOf(to);
        var level = user.Zip(used).TakeWhile(pair => pair.First == pair.Second).Count();

        // The compiled uses show which files of its own folder, or of a folder around it, a file uses.
        if (level == user.Length || used[level] == "*")
        {
            return null;
        }

        var left = PlaceOf(user, level);
        var right = PlaceOf(used, level);
        var areFilesOfOneFolder = user.Length == level + 1 && used.Length == level + 1;
        if (areFilesOfOneFolder && left == right)
        {
            return null;
        }

        if (left < 0 || right < 0)
        {
            return $"{from} or {to} has no place in the order.";
        }

        return left >= right ? $"{from} must not use {to}." : null;
    }

    /// <summary>Returns the folders below the root namespace, and then the outermost type.</summary>
    private static string[] PathOf(string type) => type.Split('+', '/', '`', '<', '[', '&')[0].Split('.')[1..];

    /// <summary>Returns the position of a path's part in its folder's line; -1 if it has none.</summary>
    private static int PlaceOf(string[] path, int level)
    {
        var line = Order.GetValueOrDefault(level == 0 ? "RestReplicas" : string.Join('/', path[..level])) ?? [];
        var place = Array.FindIndex(line, group => group.Contains(path[level]));
        var isFile = level == path.Length - 1;
        return place < 0 && isFile ? Array.FindIndex(line, group => group.Contains("*")) : place;
    }

    private static string InRepository(string path, [CallerFilePath] string thisFile = "") => Path.Combine(Path.GetDirectoryName(thisFile)!, "../..", path);

    [GeneratedRegex(@"^(?<folder>[\w/]+): +(?<order>[\w*].* → .*)$", RegexOptions.Multiline)]
    private static partial Regex Line();

    [GeneratedRegex(@"^using (static |\w+ = )?(?<name>RestReplicas\.[\w.]+);", RegexOptions.Multiline)]
    private static partial Regex Using();

    [GeneratedRegex(@"^namespace (?<name>[\w.]+);", RegexOptions.Multiline)]
    private static partial Regex Namespace();
}
