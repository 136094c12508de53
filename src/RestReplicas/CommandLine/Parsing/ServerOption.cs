using System.CommandLine;

namespace RestReplicas.CommandLine.Parsing;

/// <summary>Creates and reads the options of the server's commands.</summary>
internal static class ServerOption
{
    /// <summary>Creates an option with one value. If the option is repeated, the last value counts, as with settings.</summary>
    public static Option<string?> Text(string name, string unit, string description)
    {
        var option = new Option<string?>(name) { Description = description, HelpName = unit, AllowMultipleArgumentsPerToken = true };
        option.Validators.Add(given =>
        {
            // An empty value usually comes from a variable that is not set.
            if (given.Tokens.Any(token => token.Value == ""))
            {
                given.AddError($"{name} needs a value. Nothing was done");
            }
        });
        return option;
    }

    /// <summary>Creates an option without a value.</summary>
    public static Option<bool> Flag(string name, string description) => new(name) { Description = description, Arity = ArgumentArity.Zero };

    /// <summary>
    /// Returns the value of an option of the command that runs. <see cref="ParseResult.GetValue{T}(string)"/> would also find the default
    /// of a parent's option with that name, such as the local cluster's <c>--data</c>.
    /// </summary>
    public static T? ValueOf<T>(this ParseResult parsed, string name) =>
        parsed.GetValue((Option<T>)parsed.CommandResult.Command.Options.Single(option => option.Name == name));
}
