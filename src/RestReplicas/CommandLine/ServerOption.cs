using System.CommandLine;

namespace RestReplicas.CommandLine;

/// <summary>Creates the options of the server's commands.</summary>
internal static class ServerOption
{
    /// <summary>Creates an option with one value. If the option is repeated, the last value counts, as with settings.</summary>
    public static Option<string?> Text(string name, string unit, string description)
    {
        var option = new Option<string?>(name) { Description = description, HelpName = unit, AllowMultipleArgumentsPerToken = true };
        option.Validators.Add(given =>
        {
            // An empty value usually comes from a variable that is not set.
            if (given.Tokens is [.., { Value: "" }])
            {
                given.AddError($"{name} needs a value. Nothing was done");
            }
        });
        return option;
    }

    /// <summary>Creates an option without a value.</summary>
    public static Option<bool> Flag(string name, string description) => new(name) { Description = description, Arity = ArgumentArity.Zero };
}
