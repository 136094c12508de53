using System.IO.Enumeration;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups.Locations;

/// <summary>
/// Reads the folders of a directory of backups. Only a folder that does not exist counts as empty; one that cannot be read causes an
/// exception. <see cref="Directory.Exists"/> cannot tell the two apart. Names are relative to the directory, and those of folders end with
/// a slash.
/// </summary>
internal sealed class DirectoryTree(string directory)
{
    private static readonly EnumerationOptions Everything = new() { IgnoreInaccessible = false, AttributesToSkip = 0 };

    /// <summary>Returns the name of the folder that contains a file or folder; an empty name for the directory itself.</summary>
    public static string ParentOf(string name) => name[..(name.TrimEnd('/').LastIndexOf('/') + 1)];

    /// <summary>Returns advice for a directory without the backups of any cluster; null for other locations.</summary>
    public static string? AdviceIfEmpty(string location) =>
        Directory.Exists(location) && new DirectoryTree(location).TopFiles().TrueForAll(file => BackupName.Parse(file) is null)
            ? "It has none of another cluster either. Check that its disk is mounted, and that the path is right."
            : null;

    public string PathOf(string name) => Path.TrimEndingDirectorySeparator(Path.Combine(directory, name));

    /// <exception cref="IOException">The directory itself is missing, or something else is in the location of a folder.</exception>
    public bool HasFolder(string folder)
    {
        if (folder.Length > 0)
        {
            return HasFolder(ParentOf(folder)) && IsFolder(PathOf(folder));
        }

        CheckDirectory();
        return true;
    }

    public void CheckDirectory()
    {
        if (directory.Length == 0 || !IsFolder(PathOf("")))
        {
            throw new DirectoryNotFoundException(
                $"There is no directory '{directory}'. Create it for this node's user, or mount its disk.");
        }
    }

    /// <summary>Lists the files in the directory itself.</summary>
    public List<string> TopFiles()
    {
        CheckDirectory();
        return [.. Entries("", after: "").Where(name => !name.EndsWith('/'))];
    }

    /// <summary>Lists the files in a folder and its subfolders whose names follow the given one, in any order.</summary>
    public List<string> Files(string folder, string after)
    {
        var files = new List<string>();
        Collect(folder, after, files);
        return files;
    }

    private void Collect(string folder, string after, List<string> files)
    {
        var containsAfter = after.StartsWith(folder, StringComparison.Ordinal);
        if ((!containsAfter && string.CompareOrdinal(folder, after) < 0) || !HasFolder(folder))
        {
            return;
        }

        foreach (var name in Entries(folder, containsAfter ? after[folder.Length..] : ""))
        {
            if (name.EndsWith('/'))
            {
                Collect(name, after, files);
            }
            else
            {
                files.Add(name);
            }
        }
    }

    /// <summary>Lists a folder's subfolders, and its files that follow a file name. Allocates nothing for the other files.</summary>
    private List<string> Entries(string folder, string after)
    {
        try
        {
            return DirectoryFailure.Explain(PathOf(folder), "read", () =>
                new FileSystemEnumerable<string>(PathOf(folder), NameOf, Everything) { ShouldIncludePredicate = IsWanted }.ToList());
        }
        catch (DirectoryNotFoundException)
        {
            CheckDirectory();
            return []; // another node has just removed the folder
        }

        bool IsWanted(ref FileSystemEntry entry) => IsSubfolder(ref entry) || entry.FileName.SequenceCompareTo(after) > 0;

        string NameOf(ref FileSystemEntry entry) => string.Concat(folder, entry.FileName, IsSubfolder(ref entry) ? "/" : "");
    }

    /// <summary>A link that is named like a folder counts as one, so that it is reported if its disk is not mounted.</summary>
    private static bool IsSubfolder(ref FileSystemEntry entry) =>
        entry.IsDirectory || (!Path.HasExtension(entry.FileName) && entry.Attributes.HasFlag(FileAttributes.ReparsePoint));

    /// <summary>Returns false if nothing has that path.</summary>
    private static bool IsFolder(string path)
    {
        try
        {
            if (DirectoryFailure.Explain(path, "read", () => File.GetAttributes(path)).HasFlag(FileAttributes.Directory))
            {
                return true;
            }

            throw new IOException(
                $"'{path}' must be a folder, but is a file, or a link that leads to no folder. Move it away, or mount the link's disk.");
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return false;
        }
    }
}
