namespace RestReplicas.Storage.Files;

// Operations on a whole file.
internal sealed partial class DurableFile
{
    /// <summary>Replaces a file atomically.</summary>
    /// <inheritdoc cref="Rename"/>
    public static void Replace(string path, ReadOnlySpan<byte> content)
    {
        using var file = CreateBeside(path);
        file.Write(content);
        file.CompleteAs(path);
    }

    /// <summary>Creates the temporary file for a path that has only one writer at a time.</summary>
    public static DurableFile CreateBeside(string path) => Create($"{path}.new", isPrivate: false);

    /// <summary>Renames a completed file, replacing the target.</summary>
    /// <exception cref="DirectorySyncException">The target is replaced. After any other exception, it is unchanged.</exception>
    public static void Rename(string temporary, string path)
    {
        Renames.MoveFile(temporary, path);
        SyncName(path);
    }

    /// <summary>
    /// Lets SQLite change a file that nothing relies on yet, and deletes the file if that fails. The file is opened first, because the
    /// kernel may report an error only to the handles that are open at that time.
    /// </summary>
    /// <param name="change">The change, which must close its connections.</param>
    public static void Edit(string temporary, Action change)
    {
        using var file = new DurableFile(temporary, FileMode.Open);
        change();
        file.Complete();
    }

    /// <summary>
    /// Writes a small file in place, which keeps its owner, and a container's mount of it. That is not atomic. After an error, the earlier
    /// content is written again, or the exception says that it could not be.
    /// </summary>
    public static void Overwrite(string path, byte[] content)
    {
        var earlier = File.Exists(path) ? File.ReadAllBytes(path) : null;
        try
        {
            WriteInPlace(path, content, isNew: earlier is null);
        }
        catch (FileWriteException) when (earlier is not null)
        {
            RestoreInPlace(path, earlier);
            throw;
        }

        if (earlier is null)
        {
            SyncName(path);
        }
    }

    private static void RestoreInPlace(string path, byte[] earlier)
    {
        try
        {
            WriteInPlace(path, earlier, isNew: false);
        }
        catch (FileWriteException e)
        {
            var advice = "The file may be damaged on that disk. Copy it to another disk now, and check the copy.";
            throw new FileWriteException($"{e.Message.TrimEnd('.')}. {advice}", e.HResult);
        }
    }

    private static void WriteInPlace(string path, byte[] content, bool isNew)
    {
        // Truncate last, or a full disk could leave the file empty.
        using var file = new DurableFile(path, FileMode.OpenOrCreate) { _isKept = !isNew };
        file.Write(content);
        file.SetLength(content.Length);
        file.Complete();
    }

    private static void SyncName(string path)
    {
        try
        {
            FileCalls.SyncParentOf(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new DirectorySyncException(path, e);
        }
    }
}
