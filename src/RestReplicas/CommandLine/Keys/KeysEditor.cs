using RestReplicas.Storage.Files;

namespace RestReplicas.CommandLine.Keys;

/// <summary>Changes one keys file. A file that does not exist has no entries.</summary>
internal class KeysEditor(string file) : IDisposable
{
    public string FilePath => file;

    public JsonObject Entries => field ??= File.Exists(file) ? KeyEntries.Parse(file) : [];

    public KeyRevocationRecord Revoked => field ??= new KeyRevocationRecord(file);

    /// <summary>Says how a change reaches the nodes.</summary>
    public virtual string DeliveryAdvice => File.Exists(Revoked.FilePath)
        ? $"Copy {file} and {Revoked.FilePath} to all nodes, which read them within a second."
        : $"Copy {file} to all nodes, which read it within a second.";

    /// <summary>Whether a third key of one name revokes the first, as scripts that rotate keys expect. Otherwise it is refused.</summary>
    public virtual bool RevokesOldestKey => true;

    /// <summary>Returns the command that revokes the older one of a name's two keys.</summary>
    public virtual string RevokePreviousCommand(string program, string name) =>
        $"{program} key revoke {name} --previous --file {ShellWord.Of(file)}";

    public IReadOnlyDictionary<string, KeyOptions> Read() => KeyEntries.Validate(Entries, file);

    /// <summary>Writes in place, which keeps the file's owner, and a container's mount of the file.</summary>
    public virtual void Save()
    {
        KeyEntries.Validate(Entries, file);
        var hasRevoked = Revoked.IsChanged; // a record that cannot be read stops the command before any change
        DurableFile.Overwrite(file, Encoding.UTF8.GetBytes(KeyEntries.ToText(Entries)));
        if (!hasRevoked)
        {
            return;
        }

        try
        {
            Revoked.Save();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A container may be allowed to write only the keys file itself.
            Console.Error.WriteLine($"The revocation is not recorded, so an older copy of {file} may bring the key back: {e.Message}");
        }
    }

    public virtual void Dispose()
    {
    }
}
