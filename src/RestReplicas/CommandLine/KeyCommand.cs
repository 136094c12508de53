using System.CommandLine;
using RestReplicas.CommandLine.Keys;
using RestReplicas.CommandLine.Parsing;

namespace RestReplicas.CommandLine;

/// <summary>The command <c>key</c> with its subcommands. <c>key create</c> writes only the key itself to standard output.</summary>
internal static class KeyCommand
{
    private const string Examples = """
        Examples:
          restreplicas key create shop --scopes read,write
          restreplicas key list
          restreplicas key revoke shop

        Each of these commands has its own --help.
        """;

    private const string WhichFile =
        "In a cluster's folder, the tool changes the keys in all nodes' folders. Elsewhere, name the keys file with --file.";

    private const string CreateExamples = $"""
        Examples:
          restreplicas key create shop --scopes read,write --collections 'orders,shop-*'    prints the key, once
          restreplicas key create shop                                                      a new key; the previous one stays valid

        {WhichFile}
        Without a file, this command prints the entry for the nodes' settings to standard error.

        A name has at most two valid keys. With --file, a third key revokes the first. In a cluster's folder, it is refused.
        """;

    private const string ListExamples = """
        Examples:
          restreplicas key list --file /etc/restreplicas/keys.json
        """;

    private const string RevokeExamples = $"""
        Examples:
          restreplicas key revoke shop --previous    only the new key stays valid
          restreplicas key revoke shop

        {WhichFile}

        In a cluster's folder, or with the tool's option --nodes, a revocation takes effect on all nodes immediately. It cannot be undone.
        """;

    private const string Name = "NAME";
    private const string KeysPath = "--file";
    private const string Scopes = "--scopes";
    private const string Collections = "--collections";
    private const string Previous = "--previous";

    public static CommandWithExamples Create(CommandHost host)
    {
        var name = new Argument<string>(Name) { Description = "The key's name" };
        var file = ServerOption.Text(KeysPath, "FILE", "The file that Access:KeysFile names; the tool finds it in a cluster's folder");
        var create = new CommandWithExamples("create", "Creates an API key, and prints it once.", CreateExamples)
        {
            ReadsResponseFiles = false,
            Arguments = { name },
            Options =
            {
                ServerOption.Text(Scopes, "LIST", "The key's scopes, separated by commas: read, write, monitor, admin"),
                ServerOption.Text(Collections, "LIST", "The collections that it may read and write: orders,shop-*; by default, all"),
                file,
            },
        };
        var previous = new Option<bool>(Previous) { Description = "Revoke only the key that this name had before" };
        var list = new CommandWithExamples("list", "Lists the names and rights of the API keys.", ListExamples) { file };
        var revoke = new CommandWithExamples("revoke", "Revokes an API key for good.", RevokeExamples) { name, previous, file };
        host.AddRevokeOptions(revoke);
        create.SetAction(parsed => CreateKey(parsed, host));
        list.SetAction(parsed => WithExistingKeys(parsed, host, editor => List(parsed, editor)));
        revoke.SetAction(parsed => Revoke(parsed, host));
        return new CommandWithExamples("key", "Creates, lists and revokes API keys.", Examples) { create, list, revoke };
    }

    private static KeysEditor? Open(ParseResult parsed, CommandHost host) =>
        parsed.ValueOf<string>(KeysPath) is { } file ? new KeysEditor(file) : host.FindKeys();

    private static void CreateKey(ParseResult parsed, CommandHost host)
    {
        if (!KeyOptions.IsName(parsed.GetRequiredValue<string>(Name)))
        {
            throw new StartupException($"Usage: key create NAME --scopes read,write. A name is {KeyOptions.NameRule}.");
        }

        using var editor = Open(parsed, host);
        string key;
        try
        {
            key = editor is null ? PrintEntry(parsed) : SaveEntry(parsed, editor, host.Invocation.Program);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException && parsed.ValueOf<string>(KeysPath) is { } file)
        {
            throw new StartupException(
                $"{file} cannot be changed, so there is no new key: {e.Message} Without --file, the entry is printed, to be added by hand.",
                e);
        }

        parsed.InvocationConfiguration.Error.WriteLine("The key, which is not shown again, is on standard output.");
        parsed.InvocationConfiguration.Output.Write($"{key}\n"); // also on Windows: a CR would become a part of the key in a key file
    }

    private static string AddEntry(ParseResult parsed, JsonObject entries) => KeyEntries.Add(
        entries, parsed.GetRequiredValue<string>(Name), parsed.ValueOf<string>(Scopes), parsed.ValueOf<string>(Collections));

    /// <summary>Returns the new key.</summary>
    private static string PrintEntry(ParseResult parsed)
    {
        var entries = new JsonObject();
        var key = AddEntry(parsed, entries);
        KeyEntries.Validate(entries, "The entry would not be valid");
        var withoutBraces = entries.ToJsonString(KeyEntries.Readable)[1..^1].Trim('\n');
        parsed.InvocationConfiguration.Error.WriteLine(
            $"Add this to Access:Keys in appsettings.json, or to the file that Access:KeysFile names, on every node:\n\n{withoutBraces}\n");
        return key;
    }

    /// <summary>Returns the new key.</summary>
    private static string SaveEntry(ParseResult parsed, KeysEditor editor, string program)
    {
        var name = parsed.GetRequiredValue<string>(Name);
        var before = editor.Entries[name] as JsonObject;
        var oldest = before?[nameof(KeyOptions.PreviousHash)]?.ToString().ToLowerInvariant() ?? "";
        var hadTwoKeys = oldest.Length > 0;
        var revokePrevious = editor.RevokePreviousCommand(program, name);
        if (hadTwoKeys && !editor.RevokesOldestKey)
        {
            throw new StartupException($"'{name}' has two valid keys. Nothing was changed. Revoke the older one: {revokePrevious}");
        }

        var key = AddEntry(parsed, editor.Entries);
        editor.Revoked.Add(name, editor.Read()[name].Hashes().Contains(oldest) ? [] : [oldest]);
        editor.Save();
        var notes = parsed.InvocationConfiguration.Error;
        if (hadTwoKeys)
        {
            notes.WriteLine($"'{name}' already had two valid keys, so the oldest key is revoked. Clients that still use it get 401.");
        }

        if (before is not null)
        {
            notes.WriteLine($"The previous key of '{name}' stays valid until: {revokePrevious}");
        }

        notes.WriteLine(editor.DeliveryAdvice);
        return key;
    }

    private static void WithExistingKeys(ParseResult parsed, CommandHost host, Action<KeysEditor> use)
    {
        using var editor = Open(parsed, host)
            ?? throw new StartupException("Name the keys file with --file, or run the tool in a cluster's folder.");
        if (!File.Exists(editor.FilePath))
        {
            throw new StartupException($"There is no file '{editor.FilePath}'.");
        }

        try
        {
            use(editor);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartupException($"The keys in {editor.FilePath} cannot be read or changed: {e.Message}", e);
        }
    }

    private static void List(ParseResult parsed, KeysEditor editor)
    {
        var keys = editor.Read();
        var revoked = editor.Revoked.Hashes();
        TextTable.Print(["NAME", "SCOPES", "COLLECTIONS", "PREVIOUS KEY"], keys.Select(key => Cells(key.Key, key.Value)));

        // Scripts look for a name on standard output to see whether it has a key.
        if (editor.Revoked.Keys.Select(key => key.Name).Except(keys.Keys).ToList() is [_, ..] removed)
        {
            parsed.InvocationConfiguration.Error.WriteLine($"Revoked: {Printable.Of(string.Join(", ", removed))}");
        }

        string?[] Cells(string name, KeyOptions key) =>
            [IsRevoked(key.Hash!) ? $"{name} (revoked)" : name, key.Scopes, key.Collections, StateOf(key.PreviousHash)];

        string? StateOf(string? hash) => hash switch
        {
            null => null,
            _ when IsRevoked(hash) => "revoked",
            _ => "valid",
        };

        bool IsRevoked(string hash) => revoked.Contains(hash.ToLowerInvariant());
    }

    private static void Revoke(ParseResult parsed, CommandHost host)
    {
        var name = parsed.GetRequiredValue<string>(Name).ToLowerInvariant();
        var revocation = new KeyRevocation(name, parsed.ValueOf<bool>(Previous), parsed.ValueOf<string>(KeysPath));
        if (!host.TryRevokeInCluster(parsed, revocation))
        {
            WithExistingKeys(parsed, host, editor => RevokeInFile(parsed, revocation, editor));
        }
    }

    private static void RevokeInFile(ParseResult parsed, KeyRevocation revocation, KeysEditor editor)
    {
        if (revocation.RemoveFrom(editor) is null && !editor.Revoked.Keys.Any(key => key.Name == revocation.Name))
        {
            throw new StartupException(revocation.DescribeMissing(editor));
        }

        parsed.InvocationConfiguration.Output.WriteLine(
            $"The {revocation.Subject} is removed. No node was asked, so the revocation may not be in force yet. {editor.DeliveryAdvice}");
    }
}
