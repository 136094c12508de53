namespace RestReplicas.CommandLine.Parsing;

/// <summary>A command whose help ends with examples.</summary>
/// <param name="examples">The examples call the program <c>restreplicas</c>. The help replaces that with the user's command.</param>
internal class CommandWithExamples(string name, string description, string examples) : System.CommandLine.Command(name, description)
{
    public string Examples { get; } = examples;

    /// <summary>Whether <c>@FILE</c> stands for the arguments in that file. Otherwise it is a value like any other.</summary>
    public bool ReadsResponseFiles { get; init; } = true;
}
