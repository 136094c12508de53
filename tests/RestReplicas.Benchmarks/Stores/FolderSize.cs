namespace RestReplicas.Benchmarks.Stores;

internal static class FolderSize
{
    /// <summary>Megabytes (10⁶ bytes) in the files below a folder. A file that is deleted meanwhile does not count.</summary>
    public static double Megabytes(string folder, string pattern = "*") =>
        new DirectoryInfo(folder).EnumerateFiles(pattern, SearchOption.AllDirectories).Sum(LengthOf) / 1e6;

    private static long LengthOf(FileInfo file)
    {
        try
        {
            return file.Length;
        }
        catch (FileNotFoundException)
        {
            return 0;
        }
    }
}
