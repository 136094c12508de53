namespace RestReplicas.Common.Credentials;

/// <summary>
/// A value that is read from files, and read again when their content changes. Several files are replaced one after the other, so new
/// content is used only when two checks in a row have found the same content. Invalid content does not change the value.
/// </summary>
internal sealed class FileValue<T>
    where T : class
{
    private readonly string[] _paths;
    private readonly Func<string[], T> _read;
    private string _seen;

    /// <summary>The latest content that was used or refused.</summary>
    private string _judged;
    private volatile T _value;

    /// <param name="read">
    /// Creates the value from the files' contents. Throws <see cref="StartupException"/> with a sentence for the operator.
    /// </param>
    /// <exception cref="StartupException">The files cannot be used.</exception>
    public FileValue(Func<string[], T> read, params string[] paths)
    {
        _read = read;
        _paths = paths;
        var texts = ReadFiles();
        _seen = _judged = string.Join('\0', texts);
        _value = read(texts);
    }

    public T Value => _value;

    /// <summary>Why the present content of the files is not in use; null if it is.</summary>
    public string? Problem { get; private set; }

    /// <summary>Checks the files. Only one thread may call this.</summary>
    /// <returns>Whether the value has changed.</returns>
    public bool Refresh()
    {
        string[] texts = [];
        string? problem = null;
        try
        {
            texts = ReadFiles();
        }
        catch (StartupException e)
        {
            problem = e.Message;
        }

        var content = string.Join('\0', texts) + problem;
        var isStable = content == _seen;
        _seen = content;
        if (!isStable || content == _judged)
        {
            return false;
        }

        _judged = content;
        Problem = problem ?? Use(texts);
        return Problem is null;
    }

    private string? Use(string[] texts)
    {
        try
        {
            _value = _read(texts);
            return null;
        }
        catch (StartupException e)
        {
            return e.Message;
        }
    }

    private string[] ReadFiles()
    {
        var texts = new string[_paths.Length];
        for (var i = 0; i < texts.Length; i++)
        {
            try
            {
                texts[i] = File.ReadAllText(_paths[i]);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new StartupException($"'{_paths[i]}' cannot be read: {e.Message}", e);
            }
        }

        return texts;
    }
}
