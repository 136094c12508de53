namespace RestReplicas.Storage.DataDirectories;

/// <summary>
/// Lists the folders and files whose names a node creates. A node moves and deletes only these, because operators keep copies beside them,
/// such as <c>gen-1.bak</c>.
/// </summary>
internal static partial class OwnNames
{
    public static List<string> GenerationsIn(string root) => Matching(Directory.EnumerateDirectories(root), Generation());

    public static List<string> QuarantinesIn(string root) => Matching(Directory.EnumerateDirectories(root), Quarantine());

    /// <summary>Returns the snapshots, backups and downloads in a folder, with the files that SQLite keeps beside them.</summary>
    public static List<string> CopiesIn(string folder) => Matching(Directory.EnumerateFiles(folder), Copy());

    private static List<string> Matching(IEnumerable<string> paths, Regex name) =>
        [.. paths.Where(path => name.IsMatch(Path.GetFileName(path)))];

    [GeneratedRegex(@"\Agen-[1-9][0-9]{0,17}\z")]
    private static partial Regex Generation();

    [GeneratedRegex(@"\Adamaged-[0-9]{8}T[0-9]{6}\.[0-9]{3}Z\z")]
    private static partial Regex Quarantine();

    [GeneratedRegex(@"\A(backup-|check-)?[0-9a-f]{32}\.(db|part)(\.gpg|-journal|-wal|-shm)?\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Copy();
}
