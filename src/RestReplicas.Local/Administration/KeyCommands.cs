using System.CommandLine;
using RestReplicas.CommandLine;
using RestReplicas.Configuration;
using RestReplicas.Local.ClusterFolders;
using RestReplicas.Local.Common;

namespace RestReplicas.Local.Administration;

/// <summary>The command <c>key</c> with its subcommands.</summary>
internal static class KeyCommands
{
    private const string Examples = """
        Examples:
          restreplicas key create shop --scopes read,write --collections 'orders,shop-*'    prints the key, once
          restreplicas key create shop                                                      a new key; the previous one stays valid
          restreplicas key revoke shop --previous                                           only the new key stays valid
          restreplicas key revoke shop
          restreplicas key list --file /etc/restreplicas/keys.json

        In a cluster's folder, these commands change the keys in all nodes' folders. Elsewhere, name the keys file with --file.
        """;

    private static readonly Argument<string> Name = new("NAME") { Description = "The key's name" };
    private static readonly Option<bool> Previous = new("--previous") { Description = "Revoke only the key that this name had before" };

    private static readonly Option<string?> KeysPath =
        new("--file") { Description = "The file that Access:KeysFile names; not needed in a cluster's folder", HelpName = "FILE" };

    private static readonly Option<string?> Scopes =
        new("--scopes") { Description = "The key's scopes, separated by commas: read, write, monitor, admin", HelpName = "LIST" };

    private static readonly Option<string?> Collections =
        new("--collections") { Description = "The collections that it may read and write; by default, all", HelpName = "LIST" };

    public static Command Create()
    {
        var create = new CommandWithExamples("create", "Creates an API key, and prints it once.", Examples) { Name, Scopes, Collections };
        var list = new CommandWithExamples("list", "Lists the names and rights of the API keys.", Examples) { KeysPath };
        var revoke = new CommandWithExamples("revoke", "Removes an API key.", Examples) { Name, Previous, KeysPath };
        create.SetAction(CreateKey);
        list.SetAction(List);
        revoke.SetAction(Revoke);
        return new CommandWithExamples("key", "Creates, lists and revokes API keys.", Examples) { create, list, revoke };
    }

    private static void CreateKey(ParseResult parsed)
    {
        var name = parsed.GetValue(Name)!;
        using var editor = new KeysEditor(file: null);
        var isRotation = editor.Entries.ContainsKey(name);
        if (editor.Read().GetValueOrDefault(name)?.PreviousHash is not null)
        {
            throw new UserErrorException(
                $"'{name}' has two valid keys. Nothing was changed. Revoke the older one: restreplicas key revoke {name} --previous");
        }

        var key = KeyCommand.Add(editor.Entries, name, parsed.GetValue(Scopes), parsed.GetValue(Collections));
        editor.Save();
        if (isRotation)
        {
            Console.Error.WriteLine($"The previous key of '{name}' stays valid until: restreplicas key revoke {name} --previous");
        }

        Console.Error.WriteLine($"{editor.DeliveryAdvice}\nThe key, which is not shown again, is on standard output.");
        Console.WriteLine(key);
    }

    private static void List(ParseResult parsed)
    {
        using var editor = new KeysEditor(parsed.GetValue(KeysPath));
        TextTable.Print(["NAME", "SCOPES", "COLLECTIONS", "PREVIOUS KEY"], editor.Read().Select(key => Cells(key.Key, key.Value)));

        static string?[] Cells(string name, KeyOptions key) =>
            [name, key.Scopes, key.Collections, key.PreviousHash is null ? null : "valid"];
    }

    private static void Revoke(ParseResult parsed)
    {
        var name = parsed.GetValue(Name)!;
        using var editor = new KeysEditor(parsed.GetValue(KeysPath));
        if (editor.Entries[name] is not JsonObject entry)
        {
            throw new UserErrorException($"There is no key '{name}'. 'restreplicas key list' shows the names. Nothing was changed.");
        }

        var isRemoved = parsed.GetValue(Previous) ? entry.Remove(nameof(KeyOptions.PreviousHash)) : editor.Entries.Remove(name);
        if (!isRemoved)
        {
            throw new UserErrorException($"'{name}' has no previous key. Nothing was changed.");
        }

        editor.Save();
        Console.WriteLine($"The key is removed. {editor.DeliveryAdvice}");
    }
}
